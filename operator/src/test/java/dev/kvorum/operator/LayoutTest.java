package dev.kvorum.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the imports of each package. */
class LayoutTest {

  private static final Path MAIN = Path.of("src/main/java/dev/kvorum/operator");

  /** The prefixes that a package's imports may have. */
  private static final Map<String, List<String>> ALLOWED =
      Map.of(
          "plan",
              List.of(
                  "java.util.",
                  "dev.kvorum.operator.plan.",
                  "dev.kvorum.operator.api.OperatorVersion"),
          "api",
              List.of(
                  "java.util.",
                  "com.fasterxml.jackson.annotation.",
                  "com.fasterxml.jackson.databind.annotation.",
                  "org.jspecify.annotations.",
                  "io.fabric8.crd.generator.annotation.",
                  "io.fabric8.generator.annotation.",
                  "io.fabric8.kubernetes.api.model.",
                  "io.fabric8.kubernetes.model.annotation.",
                  "io.fabric8.kubernetes.client.CustomResource"),
          "model",
              List.of(
                  "java.util.",
                  "java.math.",
                  "java.nio.charset.",
                  "java.security.",
                  "com.fasterxml.jackson.",
                  "io.fabric8.kubernetes.api.model.",
                  "java.time.Duration",
                  "org.jspecify.annotations.",
                  "dev.kvorum.client.http.DurationText",
                  "dev.kvorum.operator.api."));

  /** Further prefixes for the classes of {@code api} that read JSON. The others are plain data. */
  private static final Map<Path, List<String>> ALLOWED_IN_FILE =
      Map.of(
          MAIN.resolve("api/KvorumResource.java"),
              List.of("com.fasterxml.jackson.databind.JsonNode"),
          MAIN.resolve("api/LenientReader.java"),
              List.of(
                  "com.fasterxml.jackson.", "java.io.IOException", "java.io.UncheckedIOException"),
          MAIN.resolve("api/Quantities.java"),
              List.of("com.fasterxml.jackson.", "java.io.IOException", "java.math.BigDecimal"));

  private static final Pattern IMPURE =
      Pattern.compile(
          "System\\.(nanoTime|currentTimeMillis|getLogger|getenv|getProperty)|Instant\\.now|\\bThread\\b|Math\\.random|java\\.util\\.concurrent|synchronized");

  private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?([\\w.]+);");

  @Test
  void packagesThatDecideKnowNoClientClockThreadOrFile() throws IOException {
    List<String> wrong = new ArrayList<>();
    for (var each : ALLOWED.entrySet()) {
      List<Path> sources = sources(MAIN.resolve(each.getKey()));
      assertFalse(sources.isEmpty(), each.getKey());
      for (Path source : sources) {
        String text = Files.readString(source);
        List<String> allowed = new ArrayList<>(each.getValue());
        allowed.addAll(ALLOWED_IN_FILE.getOrDefault(source, List.of()));
        IMPORT
            .matcher(text)
            .results()
            .map(match -> match.group(1))
            .filter(imported -> allowed.stream().noneMatch(imported::startsWith))
            .forEach(imported -> wrong.add(source + " uses " + imported));
        if (IMPURE.matcher(text.replaceAll("(?s)/\\*.*?\\*/", "")).find()) {
          wrong.add(source + " is to be pure");
        }
      }
    }
    assertEquals(List.of(), wrong);
  }

  private static List<Path> sources(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".java")).sorted().toList();
    }
  }
}
