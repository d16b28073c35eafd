package dev.kvorum.operator.model;

import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.BackupLocation;
import dev.kvorum.operator.api.BackupSpec;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.api.OperatorVersion;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicy;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The pod of a Job that runs {@code kv backup} or {@code kv standby} against a cluster.
 *
 * @param user the user whose token the pod gets if {@link #needsUser}; empty for a pod that reads
 *     only the backups
 */
public record JobPod(KVCluster cluster, Purpose purpose, BackupLocation location, String user) {

  public static final String CONTAINER = "backup";

  private static final long LOST_MACHINE_SECONDS = 30;
  private static final String IMAGE = "docker.io/kvorum/backup:" + OperatorVersion.NUMBER;

  private static final ResourceRequirements RESOURCES =
      new ResourceRequirementsBuilder()
          .addToRequests("cpu", new Quantity("250m"))
          .addToRequests("memory", new Quantity("256Mi"))
          .addToLimits("memory", new Quantity("512Mi"))
          .build();

  /** What a Job is for. The cluster's NetworkPolicy admits its pods by these labels. */
  public enum Purpose {
    BACKUP("backup"),
    INCREMENT("increment"),
    RESTORE("restore"),
    STANDBY("standby");

    private final String word;

    Purpose(String word) {
      this.word = word;
    }

    /** The author of a KVRestore can name any claim of the namespace, and must not change it. */
    boolean writesBackups() {
      return this == BACKUP || this == INCREMENT;
    }

    /** Whether a cluster with this spec may have such Jobs. */
    public boolean isIn(KVClusterSpec spec) {
      return switch (this) {
        case BACKUP -> spec.backup() != null;
        case INCREMENT -> spec.backup() != null && spec.backup().incrementSchedule() != null;
        case RESTORE, STANDBY -> true;
      };
    }

    /** They lack the cluster's own label, by which users select the pods of nodes. */
    public Map<String, String> labels(String cluster) {
      return new TreeMap<>(
          Map.of(
              "app.kubernetes.io/name", "kvorum-" + word,
              "app.kubernetes.io/instance", cluster,
              "app.kubernetes.io/component", word));
    }
  }

  /** Of a Job that the cluster owns, with the labels of its pods in place of the cluster's. */
  public static ObjectMeta jobMetadata(KVCluster cluster, Purpose purpose, String name) {
    ObjectMeta metadata = ObjectNames.owned(cluster, name);
    metadata.getLabels().remove(ObjectNames.CLUSTER_LABEL);
    metadata.getLabels().putAll(purpose.labels(cluster.getMetadata().getName()));
    return metadata;
  }

  /**
   * Evictions don't count as attempts of a Job.
   *
   * @param finalExitCodes end the Job, because another attempt would end the same way
   */
  public static PodFailurePolicy failurePolicy(List<Integer> finalExitCodes) {
    return new PodFailurePolicyBuilder()
        .addNewRule()
        .withAction("Ignore")
        .addNewOnPodCondition("True", "DisruptionTarget")
        .endRule()
        .addNewRule()
        .withAction("FailJob")
        .withNewOnExitCodes()
        .withContainerName(CONTAINER)
        .withOperator("In")
        .withValues(finalExitCodes)
        .endOnExitCodes()
        .endRule()
        .build();
  }

  public static boolean needsUser(KVCluster cluster) {
    return NodeSecurity.access(cluster.getSpec()) != Access.Mode.OPEN;
  }

  /** The value for {@code --to} and {@code --in}. */
  public String place() {
    // The top folder of a volume may have lost+found, which only root can read.
    return location.url() == null ? NodePod.DATA + "/backups" : location.url();
  }

  /**
   * The option {@code --in}. The author of a restore can name any Secret of the namespace, and must
   * not see it. Kubernetes would replace {@code $(KEY)} in the URL by a value of the Secret, which
   * an error then shows.
   *
   * @param isLiteral false for the target of {@code spec.backup}, where such a reference works
   */
  public String in(boolean isLiteral) {
    return "--in=" + (isLiteral ? place().replace("$", "$$") : place());
  }

  /**
   * @param arguments of {@code kv}
   */
  public PodTemplateSpec template(List<String> arguments) {
    JobConnections connections = new JobConnections(this);
    Container container = container(arguments, connections);
    return PodSettings.forJob(
        cluster,
        new PodTemplateSpecBuilder()
            .withNewMetadata()
            .withLabels(purpose.labels(cluster.getMetadata().getName()))
            .endMetadata()
            .withNewSpec()
            .withRestartPolicy("Never")
            .withServiceAccountName(location.serviceAccountName())
            .withAutomountServiceAccountToken(false)
            .withEnableServiceLinks(false)
            .withImagePullSecrets(pullSecrets())
            .withTolerations(tolerations())
            .withInitContainers(volumePermissions(container))
            .withContainers(container)
            .withVolumes(connections.volumes())
            .endSpec()
            .build());
  }

  private Container container(List<String> arguments, JobConnections connections) {
    return new ContainerBuilder()
        .withName(CONTAINER)
        .withImage(backup().map(BackupSpec::image).orElse(IMAGE))
        .withImagePullPolicy("IfNotPresent")
        .withArgs(arguments)
        .withEnvFrom(connections.secrets())
        .withEnv(connections.environment())
        .addToEnv(new EnvVar("KV_TERMINATION_LOG", "/dev/termination-log", null))
        .withTerminationMessagePolicy("FallbackToLogsOnError")
        .withResources(backup().map(BackupSpec::resources).orElse(RESOURCES))
        .withVolumeMounts(connections.mounts())
        .build();
  }

  /** Kubernetes would leave the pod on a lost machine for five minutes. The spec may set others. */
  private List<Toleration> tolerations() {
    List<Toleration> own = PodSettings.overrides(cluster.getSpec()).tolerations();
    return Stream.of("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable")
        .filter(taint -> own.stream().noneMatch(each -> taint.equals(each.getKey())))
        .map(
            taint ->
                new TolerationBuilder()
                    .withKey(taint)
                    .withOperator("Exists")
                    .withEffect("NoExecute")
                    .withTolerationSeconds(LOST_MACHINE_SECONDS)
                    .build())
        .toList();
  }

  /** Those that the cluster's pods don't have anyway. The API server refuses one twice. */
  private List<LocalObjectReference> pullSecrets() {
    List<String> common = PodSettings.overrides(cluster.getSpec()).imagePullSecrets();
    return backup().stream()
        .flatMap(backup -> backup.imagePullSecrets().stream())
        .filter(name -> !common.contains(name))
        .distinct()
        .map(LocalObjectReference::new)
        .toList();
  }

  /** A claim is mounted like a node's volume, so {@code storage.chown} prepares it the same way. */
  private List<Container> volumePermissions(Container main) {
    if (!purpose.writesBackups()
        || location.claimName() == null
        || !cluster.getSpec().storage().chown()) {
      return List.of();
    }
    return List.of(
        VolumePermissions.of(cluster.getSpec())
            .edit()
            .withImage(main.getImage())
            .withImagePullPolicy(main.getImagePullPolicy())
            .withResources(main.getResources())
            .build());
  }

  private Optional<BackupSpec> backup() {
    return Optional.ofNullable(cluster.getSpec().backup());
  }
}
