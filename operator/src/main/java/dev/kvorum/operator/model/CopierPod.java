package dev.kvorum.operator.model;

import dev.kvorum.operator.api.BackupLocation;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVStandbySpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The pod that runs {@code kv standby follow}.
 *
 * @param cluster that has the standby
 * @param source the KVCluster that {@code source.cluster} names
 * @param user the name of the pod's user in both clusters
 */
public record CopierPod(
    KVStandbySpec spec, KVCluster cluster, Optional<KVCluster> source, String user) {

  /**
   * @param again the id of a standby that the copier leaves as it is
   */
  public PodTemplateSpec template(Optional<String> again) {
    PodTemplateSpec pod =
        new JobPod(cluster, JobPod.Purpose.STANDBY, BackupLocation.NONE, user)
            .template(arguments(again));
    // The source's NetworkPolicy admits the pod by this label.
    if (source.isPresent()) {
      pod.getMetadata().getLabels().put(ObjectNames.SOURCE_LABEL, spec.source().cluster());
    } else {
      pod.getMetadata().getLabels().put(NetworkPolicies.ADMIN_LABEL, "true");
    }
    return otherCluster()
        .map(other -> JobConnections.toSource(other, user))
        .or(() -> Optional.ofNullable(spec.source().secretName()).map(JobConnections::toSource))
        .map(connections -> connected(pod, connections))
        .orElse(pod);
  }

  /** The source's KVCluster, unless the standby lies in that cluster too. */
  public Optional<KVCluster> otherCluster() {
    return source.filter(_ -> !spec.source().cluster().equals(spec.cluster()));
  }

  private List<String> arguments(Optional<String> again) {
    List<String> arguments = new ArrayList<>(List.of("standby", "follow", spec.keyspace()));
    add(
        arguments,
        "from",
        otherCluster()
            .map(JobConnections::adminUrl)
            .or(() -> Optional.ofNullable(spec.source().admin())));
    add(arguments, "as", Optional.ofNullable(spec.into()));
    add(arguments, "engine", Optional.ofNullable(spec.engine()).map(engine -> engine.text()));
    add(arguments, "shards", Optional.ofNullable(spec.shards()));
    add(arguments, "replicas", Optional.ofNullable(spec.replicationFactor()));
    add(arguments, "replace-keyspace", Optional.ofNullable(spec.replaceKeyspace()));
    add(arguments, "again", again);
    return arguments;
  }

  private static void add(List<String> arguments, String option, Optional<?> value) {
    value.ifPresent(present -> arguments.add("--" + option + "=" + present));
  }

  private static PodTemplateSpec connected(PodTemplateSpec pod, JobConnections connections) {
    return pod.edit()
        .editSpec()
        .addAllToVolumes(connections.volumes())
        .editFirstContainer()
        .addAllToEnv(connections.environment())
        .addAllToVolumeMounts(connections.mounts())
        .endContainer()
        .endSpec()
        .build();
  }
}
