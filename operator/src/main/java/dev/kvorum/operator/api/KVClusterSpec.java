package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import java.util.List;
import java.util.Map;

/**
 * The desired state of a cluster. The operator works towards it one step at a time. Values that it
 * can't carry out are refused by the rules here, or reported by the condition {@code Accepted}.
 */
@ValidationRule(
    value = "self.replicas >= 1 && self.replicas <= 99",
    message = "replicas must be 1 to 99; to stop all nodes and keep their data set hibernate: true")
@ValidationRule(
    value = "self.shards >= 1 && self.shards <= 256",
    message = "shards must be 1 to 256")
@ValidationRule(
    value = "self.replicationFactor >= 1 && self.replicationFactor % 2 == 1",
    message = "replicationFactor must be odd: an even number bears no more failures than one less")
@ValidationRule(
    value = "self.replicationFactor <= self.replicas",
    message =
        "replicationFactor must not be over replicas: each replica of a shard needs a node of its"
            + " own")
@ValidationRule(
    value = "self.engine == oldSelf.engine",
    message =
        "engine can't be changed: the data is stored in its format. Create another cluster and copy"
            + " the data")
@ValidationRule(
    value =
        "has(self.storage.class) == has(oldSelf.storage.class) && (!has(self.storage.class) ||"
            + " self.storage.class == oldSelf.storage.class)",
    message = "storage.class can't be changed: the volumes are there already")
@ValidationRule(
    value =
        "!has(self.config) || self.config.all(name, name in ['sync', 'sync-interval',"
            + " 'request-timeout', 'drain-timeout', 'idle-timeout', 'dead-after',"
            + " 'finish-upgrade-after', 'sweep-interval', 'block-cache', 'write-buffers', 'allowed-origins',"
            + " 'tls-new-ca-delay', 'tls-old-ca-trust', 'slow-request', 'tracing-endpoint',"
            + " 'tracing-ratio', 'compare-interval', 'warm-up', 'auto-repair', 'background-rate',"
            + " 'outage-limit', 'upgrade-without'])",
    message =
        "config may set sync, sync-interval, request-timeout, drain-timeout, idle-timeout,"
            + " dead-after, finish-upgrade-after, sweep-interval, block-cache, write-buffers, allowed-origins,"
            + " tls-new-ca-delay, tls-old-ca-trust, slow-request, tracing-endpoint, tracing-ratio,"
            + " compare-interval, warm-up, auto-repair, background-rate, outage-limit and upgrade-without; the"
            + " rest is the operator's")
@ValidationRule(
    value =
        "!has(self.config) || !('upgrade-without' in self.config) ||"
            + " (self.config['upgrade-without'].matches('^[0-9]{1,2}(,[0-9]{1,2})*$') && !self.image.matches(':0[.][1-7][.]0(@|$)'))",
    message =
        "config.upgrade-without must be ordinals with commas, in quotes, as '1,4', and needs an image from 0.8.0 on")
@ValidationRule(
    value =
        "!has(self.config) || !('auto-repair' in self.config) || self.config['auto-repair'] in ['on', 'off']",
    message = "config.auto-repair must be 'on' or 'off', in quotes")
@ValidationRule(
    value =
        "!has(self.config) || !('background-rate' in self.config) ||"
            + " self.config['background-rate'].matches('^(auto|[1-9][0-9]{0,5}[MG]i)$')",
    message = "config.background-rate must be auto or a size in Mi or Gi, as 50Mi")
@ValidationRule(
    value =
        "!has(self.config) || !('outage-limit' in self.config) ||"
            + " self.config['outage-limit'].matches('"
            + DurationFormat.DAYS_OF_A_YEAR
            + "') ||"
            + " (self.config['outage-limit'].matches('"
            + DurationFormat.GO
            + "') && duration(self.config['outage-limit']) >= duration('1m') &&"
            + " duration(self.config['outage-limit']) <= duration('8760h'))",
    message = "config.outage-limit must be a duration from a minute to a year, as 6h or 45d")
@ValidationRule(
    value =
        "!has(self.config) || !('compare-interval' in self.config) ||"
            + " self.config['compare-interval'] == 'off' || (self.config['compare-interval'].matches('"
            + DurationFormat.GO
            + "') && duration(self.config['compare-interval']) >= duration('1m') &&"
            + " duration(self.config['compare-interval']) <= duration('8760h'))",
    message =
        "config.compare-interval must be off, or a duration from a minute to a year, with its unit,"
            + " as 24h")
@ValidationRule(
    value =
        "!has(self.config) || !('warm-up' in self.config) || self.config['warm-up'] in ['auto', 'off'] ||"
            + " self.config['warm-up'].matches('^([1-9]|1[0-9]|20)s$')",
    message = "config.warm-up must be auto, off, or whole seconds from 1s to 20s")
@ValidationRule(
    value =
        "!has(self.config) || !('tracing-endpoint' in self.config) ||"
            + " self.config['tracing-endpoint'].matches('^https?://([A-Za-z0-9-]+[.]?)+"
            + "(:[1-5]?[0-9]{1,4})?(/[A-Za-z0-9/._-]*)?$')",
    message = "config.tracing-endpoint must be the URL of a collector, as http://collector:4318")
@ValidationRule(
    value =
        "!has(self.config) || !('tracing-ratio' in self.config) ||"
            + " self.config['tracing-ratio'].matches('^(0([.][0-9]{1,9})?|1([.]0{1,9})?)$')",
    message = "config.tracing-ratio must be a number from 0 to 1 in quotes, as '0.01'")
@ValidationRule(
    value =
        "!has(self.config) || !('finish-upgrade-after' in self.config) ||"
            + " (self.config['finish-upgrade-after'].matches('"
            + DurationFormat.GO
            + "') &&"
            + " duration(self.config['finish-upgrade-after']) >= duration('1m') &&"
            + " duration(self.config['finish-upgrade-after']) <= duration('8760h'))",
    message =
        "config.finish-upgrade-after must be a duration from a minute to a year, with its unit, as"
            + " 10m or 168h")
@ValidationRule(
    value =
        "!has(self.config) || !('sync' in self.config) ||"
            + " self.config['sync'] in ['always', 'interval', 'never']",
    message = "config.sync must be always, interval or never")
@ValidationRule(
    value =
        "!has(self.config) || ['sync-interval', 'request-timeout', 'drain-timeout', 'idle-timeout',"
            + " 'sweep-interval', 'slow-request', 'tls-new-ca-delay',"
            + " 'tls-old-ca-trust', 'dead-after'].all(name, !(name in self.config) ||"
            + " (self.config[name].matches('"
            + DurationFormat.GO
            + "') &&"
            + " duration(self.config[name]) > duration('0s') &&"
            + " duration(self.config[name]) <= duration('24h')))",
    message =
        "config: sync-interval, request-timeout, drain-timeout, idle-timeout, sweep-interval,"
            + " slow-request, tls-new-ca-delay, tls-old-ca-trust and dead-after must be"
            + " durations above zero and up to a day, with their unit, as 500ms, 30s or 2m")
@ValidationRule(
    value =
        "!has(self.config) || ['block-cache', 'write-buffers'].all(name,"
            + " !(name in self.config) || self.config[name].matches('^[0-9]{1,9}(Ki|Mi|Gi)?$'))",
    message = "config: block-cache and write-buffers must be sizes, as 64Mi or 1Gi")
@ValidationRule(
    value =
        "!has(self.config) || !('allowed-origins' in self.config) ||"
            + " self.config['allowed-origins'].split(',').all(origin, origin.matches('"
            + KVClusterSpec.ORIGIN
            + "'))",
    message =
        "config.allowed-origins must be a list of origins, as"
            + " https://app.example,http://localhost:3000, or * for all")
@ValidationRule(
    value =
        "!has(self.tls) || self.tls.nodes != 'Required' ||"
            + " (has(oldSelf.tls) && oldSelf.tls.nodes != 'Disabled')",
    message =
        "tls.nodes can't go from Disabled to Required at once, as restarted nodes wouldn't reach"
            + " the others: set Preferred first")
@ValidationRule(
    value =
        "!has(oldSelf.tls) || oldSelf.tls.nodes != 'Required' ||"
            + " (has(self.tls) && self.tls.nodes != 'Disabled')",
    message =
        "tls.nodes can't go from Required to Disabled at once, as restarted nodes wouldn't reach"
            + " the others: set Preferred first")
@ValidationRule(
    value =
        "!has(self.access) || self.access.mode != 'Enforced' ||"
            + " (has(self.tls) && self.tls.nodes == 'Required')",
    message =
        "access.mode: Enforced needs tls.nodes: Required, or a client that is refused reads"
            + " everything on the nodes' own port")
@ValidationRule(
    value =
        "!has(self.admin) || !has(self.admin.service) || (has(self.access) && self.access.mode == 'Enforced')",
    message =
        "admin.service needs access.mode: Enforced, or everybody who reaches it is an administrator")
// A cluster that is in this state already stays changeable: its clients depend on the Ingress.
@ValidationRule(
    value =
        "!has(self.access) || self.access.mode != 'Enforced' || !has(self.ingress) ||"
            + " !self.ingress.enabled || has(self.ingress.tlsSecretName) ||"
            + " (has(self.ingress.plain) && self.ingress.plain) || (oldSelf.hasValue() &&"
            + " has(oldSelf.value().access) && oldSelf.value().access.mode == 'Enforced' &&"
            + " has(oldSelf.value().ingress) && oldSelf.value().ingress.enabled &&"
            + " !has(oldSelf.value().ingress.tlsSecretName))",
    optionalOldSelf = true,
    message =
        "tokens would cross the ingress in the clear: set ingress.tlsSecretName, or ingress.enabled:"
            + " false, or accept it with ingress.plain: true")
@ValidationRule(
    value =
        "!has(self.imageRegistry) ||"
            + " self.imageRegistry.matches('^[a-zA-Z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)*$')",
    message =
        "imageRegistry must be a host, with a port and a path if needed, as"
            + " registry.example.com:5000/mirror")
@ValidationRule(
    value =
        "!has(self.pod) || !has(self.pod.platformIds) || !self.pod.platformIds ||"
            + " !self.storage.chown",
    message =
        "pod.platformIds needs storage.chown: false, since chown runs as root and has to know the"
            + " nodes' user")
@ValidationRule(
    value =
        "!has(self.commonLabels) || self.commonLabels.all(key, !key.startsWith('kvorum.dev/') &&"
            + " !(key in ['app.kubernetes.io/name', 'app.kubernetes.io/instance',"
            + " 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by']))",
    message =
        "commonLabels may not set the operator's labels: kvorum.dev/*, and name, instance, component"
            + " and managed-by of app.kubernetes.io")
@ValidationRule(
    value =
        "!has(self.commonLabels) || self.commonLabels.all(key,"
            + " self.commonLabels[key].matches('^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$'))",
    message =
        "values of commonLabels must be letters and digits, with dashes, dots or underscores between"
            + " them")
@ValidationRule(
    value =
        "!has(self.commonAnnotations) ||"
            + " self.commonAnnotations.all(key, !key.startsWith('kvorum.dev/'))",
    message = "commonAnnotations may not set kvorum.dev/*: the operator keeps its state there")
@ValidationRule(
    value = "!has(self.restoreFrom) || has(self.restoreFrom.target) || has(self.backup)",
    message = "restoreFrom needs a target, or that of spec.backup")
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVClusterSpec(
    @JsonPropertyDescription("Nodes, each a pod with a volume. kubectl scale changes it.")
        @Default("3")
        @SpecReplicas
        Integer replicas,
    @JsonPropertyDescription("Shards of the keyspace, 1 to 256; may be changed at any time.")
        @Default("4")
        Integer shards,
    @JsonPropertyDescription(
            "Replicas of each shard: odd, and at most as many as nodes; may be changed at any time.")
        @Default("3")
        Integer replicationFactor,
    @JsonPropertyDescription("How shards are stored. It can't be changed.") @Default("rocksdb")
        Engine engine,
    @JsonPropertyDescription("The nodes' volumes.") @Required Storage storage,
    @JsonPropertyDescription("The nodes' image. Another one is rolled out node by node.")
        @Default(KVClusterSpec.DEFAULT_IMAGE)
        String image,
    @JsonPropertyDescription(
            "Replaces docker.io at the start of the images of nodes and Jobs, as"
                + " registry.example.com/mirror.")
        @Size(max = 253)
        String imageRegistry,
    @JsonPropertyDescription(
            "CPU and memory of a node. Without this field it requests 250m and 512Mi. With it these"
                + " defaults are gone, and a request that isn't given equals its limit: {limits:"
                + " {cpu: 2}} requests 2 CPUs and 1Gi. The memory limit is 1Gi unless given.")
        Resources resources,
    @JsonPropertyDescription("How nodes are spread over what fails together.")
        TopologySpread topologySpread,
    @JsonPropertyDescription(
            "Leaders stay on Kubernetes nodes with one of these values of topology.kubernetes.io/zone, or with one of these names.")
        @Size(max = 16)
        List<@Size(min = 1, max = 253) String> leaderZones,
    @JsonPropertyDescription("The clients' Service.") ServiceAccess service,
    @JsonPropertyDescription("An Ingress to the clients' Service.") IngressAccess ingress,
    @JsonPropertyDescription("An HTTPRoute to the clients' Service.") RouteAccess httpRoute,
    @JsonPropertyDescription("The collection of metrics.") MetricsSpec metrics,
    @JsonPropertyDescription("The clients that the NetworkPolicy lets reach the nodes' admin port.")
        AdminAccess admin,
    @JsonPropertyDescription("Encryption, and the nodes' certificate.") Tls tls,
    @JsonPropertyDescription("Whether requests need a token and a right.") Access access,
    @JsonPropertyDescription("Scheduled backups of all keyspaces.") BackupSpec backup,
    @JsonPropertyDescription(
            "The backup that a new cluster begins with. It has no effect on a cluster that exists.")
        RestoreSource restoreFrom,
    @JsonPropertyDescription("The operator takes no step while this is true.") @Default("false")
        Boolean pause,
    @JsonPropertyDescription("Stop all nodes and keep their data; false starts them again.")
        @Default("false")
        Boolean hibernate,
    @JsonPropertyDescription(
            "Let a roll stop a node although shards are away meanwhile. It is needed with"
                + " replicationFactor 1, where no stop goes unseen.")
        @Default("false")
        Boolean allowInterruption,
    @JsonPropertyDescription("Settings of kvorum.yaml by their names there.") @Size(max = 32)
        Map<String, @Size(max = 512) String> config,
    @JsonPropertyDescription("Labels of the cluster's objects. Nodes get pod.labels instead.")
        @Size(max = 32)
        Map<String, @Size(max = 63) String> commonLabels,
    @JsonPropertyDescription(
            "Annotations of the cluster's objects. Nodes get pod.annotations instead.")
        @Size(max = 32)
        Map<String, String> commonAnnotations,
    @JsonPropertyDescription(
            "Additions to the pods of nodes and, but for labels and annotations, of Jobs.")
        PodOverrides pod) {

  /** The format of an origin, as a node parses it. */
  static final String ORIGIN =
      "^ *([*]|https?://([A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_])?|[[][0-9A-Fa-f:.]+[]])"
          + "(:[0-9]{1,5})?) *$";

  public static final String DEFAULT_IMAGE = "docker.io/kvorum/kvnode:" + OperatorVersion.NUMBER;

  public KVClusterSpec {
    replicas = replicas == null ? Integer.valueOf(3) : replicas;
    shards = shards == null ? Integer.valueOf(4) : shards;
    replicationFactor = replicationFactor == null ? Integer.valueOf(3) : replicationFactor;
    engine = engine == null ? Engine.ROCKSDB : engine;
    image = image == null ? DEFAULT_IMAGE : image;
    pause = pause != null && pause;
    hibernate = hibernate != null && hibernate;
    allowInterruption = allowInterruption != null && allowInterruption;
    config = config == null ? Map.of() : config;
    commonLabels = commonLabels == null ? Map.of() : commonLabels;
    commonAnnotations = commonAnnotations == null ? Map.of() : commonAnnotations;
  }

  /** This spec with other settings of TLS and access. */
  public KVClusterSpec withSecurity(Tls otherTls, Access otherAccess) {
    return new KVClusterSpec(
        replicas,
        shards,
        replicationFactor,
        engine,
        storage,
        image,
        imageRegistry,
        resources,
        topologySpread,
        leaderZones,
        service,
        ingress,
        httpRoute,
        metrics,
        admin,
        otherTls,
        otherAccess,
        backup,
        restoreFrom,
        pause,
        hibernate,
        allowInterruption,
        config,
        commonLabels,
        commonAnnotations,
        pod);
  }
}
