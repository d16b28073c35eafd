package dev.kvorum.operator.observe;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.client.admin.UpgradeInfo;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterStatus;
import dev.kvorum.operator.api.OperatorVersion;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.PodSettings;
import dev.kvorum.operator.plan.ObservedState.Floor;
import dev.kvorum.operator.plan.ObservedState.Standing;
import dev.kvorum.operator.plan.OlderCluster;
import dev.kvorum.operator.plan.Reason;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads whether a cluster is below the floor of feature levels, for {@link OlderCluster}. Maps are
 * by ordinal.
 *
 * @param clusters the answers to {@code GET /admin/cluster}
 * @param upgrades the answers to {@code GET /admin/upgrade}
 */
record FloorReader(
    Optional<ConfigMap> record,
    SortedMap<Integer, Pod> pods,
    SortedMap<Integer, StatusInfo> statuses,
    SortedMap<Integer, ClusterInfo> clusters,
    SortedMap<Integer, UpgradeInfo> upgrades) {

  private static final int FIRST_LEVEL = 1;
  private static final Pattern RELEASE = Pattern.compile("^(\\d{1,4})[.](\\d{1,4})[.]");
  private static final Pattern TAG = Pattern.compile(":v?(\\d+[.]\\d+[.]\\d+)[^/:@]*(@|$)");

  /** Whether the cluster's status says so. An earlier operator's status has only the versions. */
  static boolean isBelowByStatus(KVCluster cluster) {
    return HasConditions.find(cluster.getStatus(), "Progressing")
            .filter(condition -> condition.getReason().equals(Reason.BELOW_FLOOR.word()))
            .isPresent()
        || Optional.ofNullable(cluster.getStatus())
            .map(KVClusterStatus::version)
            .filter(all -> Stream.of(all.split(", ")).allMatch(FloorReader::isBeforeFloor))
            .isPresent();
  }

  Floor floor(KVCluster cluster, Optional<StatefulSet> set) {
    return new Floor(
        standing(set),
        annotation(cluster, OlderCluster.REQUEST_ANNOTATION),
        release(PodSettings.image(cluster.getSpec(), cluster.getSpec().image()))
            .filter(release -> isBefore(release, OperatorVersion.NUMBER)));
  }

  /**
   * A level only rises, so the highest one counts: a node may lag, or replay its log. But if a node
   * of an older release hears the coordinator, the level in the annotation of the bootstrap record
   * is wrong, as after a restore of volumes.
   */
  Optional<Integer> level() {
    Stream<Integer> reported = upgrades.values().stream().map(UpgradeInfo::level);
    Optional<Integer> other = hasOlderQuorum() ? Optional.of(FIRST_LEVEL) : notedLevel();
    return Stream.concat(reported, other.stream()).max(Integer::compare);
  }

  private Standing standing(Optional<StatefulSet> set) {
    if (level().isEmpty()) {
      return record.isEmpty() || set.filter(this::hasOnlyThisRelease).isPresent()
          ? Standing.REACHED
          : Standing.UNKNOWN;
    }
    if (level().get() >= OperatorVersion.OLDEST_LEVEL) {
      return Standing.REACHED;
    }
    return upgrades.isEmpty() && !hasOlderQuorum() ? Standing.WAS_BELOW : Standing.BELOW;
  }

  private boolean hasOlderQuorum() {
    return statuses.entrySet().stream()
        .filter(each -> isBeforeFloor(each.getValue().version()))
        .flatMap(each -> Stream.ofNullable(clusters.get(each.getKey())))
        .anyMatch(ClusterInfo::conductorHeard);
  }

  private Optional<Integer> notedLevel() {
    return record
        .flatMap(found -> annotation(found, ObjectNames.LEVEL_ANNOTATION))
        .map(Integer::parseInt);
  }

  /** If all pods have this release, a restart can take no older node away. */
  private boolean hasOnlyThisRelease(StatefulSet set) {
    return Stream.concat(
            Stream.of(set.getSpec().getTemplate().getSpec()),
            pods.values().stream().map(Pod::getSpec))
        .allMatch(pod -> tag(image(pod)).equals(Optional.of(OperatorVersion.NUMBER)));
  }

  /** The version that a node with this image reports, or else the one in the image's tag. */
  private Optional<String> release(String image) {
    return pods.entrySet().stream()
        .filter(each -> image(each.getValue().getSpec()).equals(image))
        .flatMap(each -> Stream.ofNullable(statuses.get(each.getKey())))
        .map(StatusInfo::version)
        .findFirst()
        .or(() -> tag(image));
  }

  private static String image(PodSpec pod) {
    return pod.getContainers().stream()
        .filter(container -> container.getName().equals(ObjectNames.CONTAINER))
        .map(Container::getImage)
        .findFirst()
        .orElse("");
  }

  private static Optional<String> tag(String image) {
    return TAG.matcher(image).results().map(match -> match.group(1)).findFirst();
  }

  private static boolean isBeforeFloor(String version) {
    return isBefore(version, OperatorVersion.OLDEST_RELEASE);
  }

  /** Compares the first two numbers. A text that is no version is before none. */
  private static boolean isBefore(String version, String other) {
    return numbers(version)
        .filter(own -> Arrays.compare(own, numbers(other).orElseThrow()) < 0)
        .isPresent();
  }

  private static Optional<int[]> numbers(String version) {
    return RELEASE
        .matcher(version)
        .results()
        .map(
            match -> new int[] {Integer.parseInt(match.group(1)), Integer.parseInt(match.group(2))})
        .findFirst();
  }

  private static Optional<String> annotation(HasMetadata object, String name) {
    return Optional.ofNullable(object.getMetadata().getAnnotations().get(name));
  }
}
