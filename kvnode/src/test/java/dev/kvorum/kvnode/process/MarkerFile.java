package dev.kvorum.kvnode.process;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.log.ChecksummedJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A file that a sound node doesn't leave at a clean stop.
 *
 * @param planted the contents of this file and of those that come with it, by path
 */
record MarkerFile(String path, Map<String, String> planted) {

  /** What a crash or an earlier damage leaves in this data directory. */
  static List<MarkerFile> ofAnyNode(Path data) throws IOException {
    Path boot = Path.of("/proc/sys/kernel/random/boot_id");
    String lmdb;
    try (Stream<Path> all = Files.list(data.resolve("shards/lmdb"))) {
      lmdb =
          data.relativize(
                  all.filter(Files::isDirectory)
                      .max(
                          Comparator.comparing((Path each) -> each.toString().length())
                              .thenComparing(Path::toString))
                      .orElseThrow())
              .toString();
    }
    String unfinished = lmdb.split("\\.")[0] + ".9"; // a later generation
    return Stream.of(
            each(Map.of("relaxed", Files.exists(boot) ? Files.readString(boot).strip() : "")),
            each(Map.of("wal/damaged", "node.json is older than its copy")),
            each(Map.of(lmdb + "/open", "", lmdb + "/open-again", "")),
            Stream.of(
                new MarkerFile(
                    unfinished + ".void",
                    Map.of(unfinished + ".void", "", unfinished + "/data.mdb", ""))))
        .flatMap(some -> some)
        .toList();
  }

  /** What a node writes only if there are others. */
  static List<MarkerFile> ofClusterMember(Path data) throws IOException {
    long boot =
        new ObjectMapper()
            .readTree(data.resolve("node.json").toFile())
            .required("bootCounter")
            .asLong();
    String repairs = ChecksummedJson.addChecksum("{\"atMillis\":[1]}");
    return Stream.of(
            each(Map.of("suspended-" + boot, "")),
            each(Map.of("outdated", "")),
            each(Map.of("repairs.json", repairs, "repairs.copy.json", repairs)),
            each(Map.of("removed-1/set-aside", "a label")),
            Stream.of(
                givenUp("given-up", Map.of()),
                givenUp("removed", Map.of()),
                givenUp("setting-aside", Map.of("setting-aside", "removed-1234567890"))))
        .flatMap(some -> some)
        .toList();
  }

  void plant(Path data) throws IOException {
    for (Map.Entry<String, String> each : planted.entrySet()) {
      Path file = data.resolve(each.getKey());
      Files.createDirectories(file.getParent());
      Files.writeString(file, each.getValue());
    }
  }

  private static Stream<MarkerFile> each(Map<String, String> files) {
    return files.keySet().stream().map(path -> new MarkerFile(path, files));
  }

  private static MarkerFile givenUp(String path, Map<String, String> more) {
    Map<String, String> files = new HashMap<>(more);
    files.putAll(Map.of("wal/damaged", "a proof", "given-up", "", "removed", ""));
    return new MarkerFile(path, files);
  }
}
