package dev.kvorum.operator.live;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVUser;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** What users, nodes and Kubernetes may do to a cluster. Each change returns its description. */
final class RandomChanges {

  /** The resource is gone or was changed meanwhile, or its CRD refuses the change. */
  private static final Set<Integer> NOT_NOW = Set.of(404, 409, 422);

  private static final String POINT = "\"id\":\"20261229T140200Z-5f0c\",\"atMillis\":1798552920400";

  private final LiveCluster cluster;
  private final LiveBackups objects;
  private final SplittableRandom random;
  private int names;

  RandomChanges(LiveCluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.objects = new LiveBackups(cluster);
    this.random = random;
  }

  /** Of three seeds in a row, one begins with increments, and one also with a backup. */
  String create(long seed) {
    String increments =
        "backup: {schedule: '%1$s', incrementSchedule: '%1$s', target: {url: 's3://b/a'}}"
            .formatted(LiveBackups.NEVER);
    String source =
        "restoreFrom: {%s}"
            .formatted(
                oneOf("", "backup: " + LiveRestore.BACKUP, "before: '2026-12-29T14:03:00Z'"));
    List<String> spec =
        List.of("storage: {size: 1Gi}", "replicationFactor: 1", increments, source)
            .subList(0, 2 + Math.floorMod(seed, 3));
    cluster.create(1, spec.toArray(String[]::new));
    return spec.toString();
  }

  /** A change of the cluster's spec, one of another resource, and an event. */
  List<String> next() {
    List<String> done = new ArrayList<>();
    for (Supplier<String> change :
        List.<Supplier<String>>of(
            oneOf(this::clusterSpec, this::backupSpec),
            oneOf(this::keyspace, this::user, this::restore),
            oneOf(
                this::nodes, this::backupJob, this::backupJob, this::restoreJob, this::deletion))) {
      try {
        done.add(change.get());
      } catch (KubernetesClientException e) {
        if (!NOT_NOW.contains(e.getCode())) {
          throw e;
        }
      }
    }
    return done;
  }

  private String clusterSpec() {
    return patchCluster(
        oneOf(
            "{replicas: %d}".formatted(oneOf(1, 2, 3)),
            "{replicationFactor: %d, allowInterruption: true}".formatted(oneOf(1, 3)),
            "{shards: %d}".formatted(oneOf(1, 4, 8)),
            "{hibernate: %s}".formatted(oneOf(true, false, false)),
            "{pause: %s}".formatted(oneOf(true, false, false)),
            "{storage: {size: %s}}".formatted(oneOf("1Gi", "1500Mi", "2Gi")),
            "{ingress: %s}".formatted(oneOf("null", "{enabled: true}")),
            "{leaderZones: %s}".formatted(oneOf("null", "[nowhere]")),
            "{topologySpread: {zones: %s}}".formatted(oneOf(true, false)),
            "{tls: {nodes: %s}}".formatted(oneOf("Disabled", "Disabled", "Preferred")),
            "{access: {mode: %s}}".formatted(oneOf("Open", "Observe")),
            "{config: %s}".formatted(oneOf("null", "{warm-up: 5s}"))));
  }

  private String backupSpec() {
    String never = "'" + LiveBackups.NEVER + "'";
    return patchCluster(
        oneOf(
            "{backup: null}",
            "{backup: {suspend: %s}}".formatted(oneOf(true, false)),
            "{backup: {keep: %d}}".formatted(oneOf(1, 14)),
            "{backup: {target: {url: null, claimName: absent}}}",
            "{backup: {incrementSchedule: null}}",
            "{backup: {schedule: %s, incrementSchedule: %s, target: {url: 's3://b/%s', claimName: null}}}"
                .formatted(never, oneOf(never, "'0 3 * * *'", "wrong"), oneOf("a", "b")),
            "{backup: {schedule: %1$s, incrementSchedule: %1$s, target: {url: 's3://b/a', claimName: null}}}"
                .formatted(never)));
  }

  private String patchCluster(String spec) {
    cluster.patchSpec(json(spec));
    return spec;
  }

  private String keyspace() {
    return apply(
        KVKeyspace.class,
        oneOf("orders", "carts"),
        oneOf(
            "",
            "shards: 2, quota: 1Gi",
            "history: 1h, historyKeeps: renewals",
            "defaultTtl: 30m, deletionPolicy: Delete",
            "replicationFactor: 3",
            "engine: lmdb",
            "name: orders",
            "mode: leaderless"));
  }

  private String user() {
    return apply(
        KVUser.class,
        oneOf("app", "other"),
        oneOf("", "admin: view", "name: app", "grants: [{keyspace: '*', may: [read, write]}]"));
  }

  private String restore() {
    String target = "target: {url: 's3://b/a'}";
    return apply(
        KVRestore.class,
        "restore" + ++names,
        oneOf("backup: " + LiveRestore.BACKUP, "before: '2026-12-29T14:03:00Z'")
            + oneOf("", ", " + target, ", keyspace: orders, " + target));
  }

  private String apply(Class<? extends HasMetadata> kind, String name, String spec) {
    String yaml = "metadata: {name: %s}\nspec: {cluster: kv, %s}".formatted(name, spec);
    cluster
        .client()
        .resource(Serialization.unmarshal(yaml, kind))
        .inNamespace(cluster.namespace())
        .forceConflicts()
        .serverSideApply();
    return "%s %s {%s}".formatted(kind.getSimpleName(), name, spec);
  }

  private String nodes() {
    boolean areDeaf = random.nextInt(4) == 0;
    boolean lackCoordinator = random.nextInt(4) == 0;
    cluster.deafen(areDeaf);
    cluster.nodes().loseSight(lackCoordinator);
    cluster.nodes().topology().place(oneOf(List.of(), List.of("a", "b", "c")));
    return "deaf nodes: %s, without a coordinator: %s".formatted(areDeaf, lackCoordinator);
  }

  private String backupJob() {
    Optional<CronJob> cronJob = any(CronJob.class);
    if (cronJob.isEmpty()) {
      return "no CronJob";
    }
    String job = objects.start("run" + ++names, cronJob.get()).getMetadata().getName();
    return end(
        job,
        oneOf(
            "{" + POINT + "}",
            "{" + POINT + ",\"source\":\"cut\",\"warning\":\"w\"}",
            "{" + POINT + ",\"leftOut\":[{\"name\":\"carts\"}],\"whole\":[\"orders\"]}",
            "{\"skipped\":\"another run is under way\"}"));
  }

  private String restoreJob() {
    String finder = "kv-backup-latest";
    if (objects.all(Job.class).withName(finder).get() != null && random.nextBoolean()) {
      return end(finder, "{\"backups\":1,\"id\":\"%s\"}".formatted(LiveRestore.BACKUP));
    }
    Optional<KVRestore> restore = any(KVRestore.class);
    if (restore.isEmpty() || restore.get().getStatus().jobName() == null) {
      return "no restore runs";
    }
    String name = restore.get().getMetadata().getName();
    FakeRestores records = cluster.nodes().restores();
    this.<Runnable>oneOf(
            () -> records.loading(name, LiveRestore.BACKUP, 30),
            () -> records.refused(name, LiveRestore.BACKUP),
            () -> records.completed(name, LiveRestore.BACKUP))
        .run();
    return end(restore.get().getStatus().jobName(), "{\"backups\":[\"20261229T140200Z-5f0c\"]}");
  }

  private String end(String job, String result) {
    int exitCode = oneOf(0, 0, 3, 8, 137);
    String message = exitCode == 0 ? result : oneOf("{\"error\":\"failed\"}", "", "a log");
    objects.end(job, exitCode, message);
    return "%s ends with %d %s".formatted(job, exitCode, message);
  }

  private String deletion() {
    Class<? extends HasMetadata> kind =
        this.<Class<? extends HasMetadata>>oneOf(
            Pod.class,
            CronJob.class,
            Job.class,
            Secret.class,
            KVKeyspace.class,
            KVUser.class,
            KVRestore.class);
    any(kind).ifPresent(each -> cluster.client().resource(each).delete());
    return "a " + kind.getSimpleName() + " is deleted";
  }

  private <T extends HasMetadata> Optional<T> any(Class<T> kind) {
    List<T> all = objects.all(kind).list().getItems();
    int number = random.nextInt(Integer.MAX_VALUE); // always drawn, so that a seed repeats
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(number % all.size()));
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String json(String yaml) {
    return Serialization.unmarshal("spec: " + yaml, JsonNode.class).get("spec").toString();
  }
}
