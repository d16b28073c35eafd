package dev.kvorum.operator.model;

import dev.kvorum.operator.api.KVClusterSpec;
import io.fabric8.kubernetes.api.model.EnvVar;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's environment variables from {@code spec.config}: {@code sync} becomes {@code
 * KVORUM_SYNC}. The image's {@code kv} program divides the container's memory, since it knows what
 * the JVM needs.
 *
 * <p>The settings aren't a file in a ConfigMap, since all nodes would read the same one:
 *
 * <ol>
 *   <li>A rolling update brings a value with which a node can't start, and stops at the first node.
 *   <li>The container of a second node exits for another reason, and restarts with the new value.
 *   <li>Two of three nodes are down.
 * </ol>
 *
 * <p>A pod's environment never changes: each node keeps what it was started with until its pod is
 * replaced.
 */
final class NodeEnvironment {

  private NodeEnvironment() {}

  /** In sorted order, so that the pod is always the same. */
  static List<EnvVar> of(KVClusterSpec spec) {
    return settings(spec).entrySet().stream()
        .map(each -> new EnvVar(variable(each.getKey()), each.getValue(), null))
        .toList();
  }

  /** The values of {@code spec.config} as pods and their digest have them. */
  static SortedMap<String, String> settings(KVClusterSpec spec) {
    SortedMap<String, String> settings = new TreeMap<>(spec.config());
    settings.replaceAll((_, value) -> Durations.withOneUnit(value));
    return settings;
  }

  private static String variable(String setting) {
    return "KVORUM_" + setting.toUpperCase(Locale.ROOT).replace('-', '_');
  }
}
