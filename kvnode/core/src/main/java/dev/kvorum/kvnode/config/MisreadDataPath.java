package dev.kvorum.kvnode.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Versions up to 0.2.0 read {@code data: 010} as the directory {@code 8}. Such a node must not
 * start with an empty disk after its upgrade.
 */
final class MisreadDataPath {

  private MisreadDataPath() {}

  /** Refuses the file's {@code data} if only the misread directory holds a node. */
  static void check(ConfigFile file, Setting data, Path workingDirectory) {
    if (holdsNode(workingDirectory.resolve(data.value()))) {
      return;
    }
    Optional<String> used =
        formerValue(file).filter(path -> holdsNode(workingDirectory.resolve(path)));
    if (used.isPresent()) {
      throw new ConfigException(
          ("%1$s: versions up to 0.2.0 read 'data' as '%2$s', and that directory holds a node."
                  + " Rename it to '%3$s', or write the directory that you mean in quotes")
              .formatted(data.source(), used.get(), data.value()));
    }
  }

  private static Optional<String> formerValue(ConfigFile file) {
    try {
      return Optional.ofNullable(new YAMLMapper().readTree(file.text()).path("data").asText(null));
    } catch (JsonProcessingException e) {
      return Optional.empty(); // those versions didn't start with this file
    }
  }

  private static boolean holdsNode(Path directory) {
    return Files.exists(directory.resolve("node.json"));
  }
}
