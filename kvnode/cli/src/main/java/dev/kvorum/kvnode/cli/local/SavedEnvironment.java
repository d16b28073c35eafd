package dev.kvorum.kvnode.cli.local;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * {@code environment.json}: the settings that nodes got by environment variables when they were
 * last started together. A later {@code kv local start N} may be typed in another terminal.
 */
record SavedEnvironment(Map<String, String> variables) {

  private static final String PREFIX = "KVORUM_";
  private static final String ACCESS = "KVORUM_ACCESS";

  static SavedEnvironment of(Map<String, String> environment) {
    var variables = new TreeMap<String, String>();
    environment.forEach(
        (name, value) -> {
          if (name.startsWith(PREFIX)) {
            variables.put(name, value);
          }
        });
    return new SavedEnvironment(variables);
  }

  /**
   * The recorded settings, overridden by those that are set now; a cluster of an earlier version
   * has no such file.
   */
  static SavedEnvironment in(ClusterFolder clusterFolder, Map<String, String> now)
      throws IOException {
    var all = new TreeMap<String, String>();
    file(clusterFolder).read().ifPresent(before -> all.putAll(before.variables()));
    all.putAll(of(now).variables());
    return new SavedEnvironment(all);
  }

  /**
   * Those that are set now. Only the access mode stays, so that no start opens a closed cluster.
   */
  static SavedEnvironment ofNewStart(ClusterFolder clusterFolder, Map<String, String> now)
      throws IOException {
    var kept = new TreeMap<String, String>(in(clusterFolder, now).variables());
    kept.keySet().removeIf(name -> !now.containsKey(name) && !name.equals(ACCESS));
    return new SavedEnvironment(kept);
  }

  void write(ClusterFolder clusterFolder) throws IOException {
    file(clusterFolder).write(this);
  }

  String get(String name, String otherwise) {
    return variables.getOrDefault(name, otherwise);
  }

  private static JsonFile<SavedEnvironment> file(ClusterFolder clusterFolder) {
    return new JsonFile<>(clusterFolder.environmentFile(), SavedEnvironment.class);
  }
}
