package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Golden files in {@code src/test/resources/http} for texts that other programs parse. {@code
 * -Dgolden.record=true} rewrites them.
 */
final class HttpGoldenFiles {

  private static final Path DIRECTORY = Path.of("src/test/resources/http");

  private HttpGoldenFiles() {}

  static void check(String name, String actual) throws IOException {
    Path file = DIRECTORY.resolve(name);
    if (Boolean.getBoolean("golden.record")) {
      Files.createDirectories(DIRECTORY);
      Files.writeString(file, actual);
    }
    assertEquals(Files.readString(file), actual, () -> "differs from " + file);
  }
}
