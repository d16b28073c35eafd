package dev.kvorum.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A program with modules needs nothing but {@code requires dev.kvorum.client}. */
@Tag("gate")
@Timeout(600)
class ModuleTest {
  private static final String PROGRAM =
      """
      package app;
      public class Main {
        public static void main(String[] url) {
          try (var client = dev.kvorum.client.Kvorum.builder().endpoints(url).build()) {
            System.out.print(client.keyspace("shop").get("missing"));
          }
        }
      }
      """;

  @TempDir private Path folder;

  @Test
  void anImageOfJlinkReadsAProblem() throws Exception {
    Files.writeString(
        folder.resolve("module-info.java"), "module app { requires dev.kvorum.client; }");
    Files.writeString(folder.resolve("Main.java"), PROGRAM);
    String modules =
        Path.of(DependenciesTest.location(Kvorum.class).toURI())
            + File.pathSeparator
            + Path.of(DependenciesTest.location(JsonFactory.class).toURI());
    Path jdk = Path.of(System.getProperty("java.home"), "bin");

    run(jdk.resolve("javac"), "-p", modules, "-d", "app", "module-info.java", "Main.java");
    run(
        jdk.resolve("jlink"),
        "-p",
        modules + File.pathSeparator + "app",
        "--add-modules",
        "app",
        "--output",
        "image");

    try (var node = new ScriptedNode(ScriptedNode.problem(404, "key-not-found"))) {
      assertTrue(
          run(folder.resolve("image/bin/java"), "-m", "app/app.Main", node.url())
              .endsWith("Optional.empty"));
      assertTrue(node.requests.get(0).header("User-Agent").matches("kvorum/\\d.*"));
    }
  }

  private String run(Path program, String... arguments) throws Exception {
    Process process =
        new ProcessBuilder(
                Stream.concat(Stream.of(program.toString()), Stream.of(arguments)).toList())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
