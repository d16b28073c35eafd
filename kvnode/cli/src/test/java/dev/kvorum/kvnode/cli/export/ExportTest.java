package dev.kvorum.kvnode.cli.export;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class ExportTest {

  private static final String FIRST =
      page("{\"key\":\"a\",\"value\":\"1,5\",\"etag\":\"\\\"7\\\"\"}\n{\"cursor\":\"AQ\"}\n");
  private static final String LAST =
      page("{\"key64\":\"_w\",\"value\":\"2\",\"etag\":\"\\\"7\\\"\"}\n");

  @TempDir private Path folder;

  /** Gives each row without an etag one, as nodes do. */
  public static String page(String rows) {
    String body = rows.replaceAll("(?m)^(\\{\"key(?!.*etag).*)}$", "$1,\"etag\":\"7\"}");
    return "HTTP/1.1 200 OK\r\nContent-Type: application/x-ndjson\r\nContent-Length: "
        + body.length()
        + "\r\n\r\n"
        + body;
  }

  /** The first connection is only a look whether somebody listens. */
  private static Typed at(ScriptedServer server) {
    return Typed.with("KVORUM_ENDPOINTS", server.url());
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  @Test
  void pagesBecomeOneFileInTheFormatOfItsName() throws IOException {
    Path file = folder.resolve("all.csv");
    try (ScriptedServer server = new ScriptedServer(FIRST, LAST)) {
      Typed typed = at(server);
      assertEquals(0, typed.run("export", "-o", file.toString()), typed.err());
      assertEquals(
          "key,value,key64,value64,expiresAt,ttlMs,export\na,\"1,5\",,,never,,begin\n,2,_w,,never,,end\n",
          Files.readString(file));
      assertEquals(List.of("all.csv"), files());
    }
  }

  @Test
  void anExportThatFailsOnStandardOutputLacksItsEnd() throws IOException {
    String refusal = "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n";
    try (ScriptedServer server = new ScriptedServer(FIRST, refusal)) {
      Typed typed = at(server);
      assertEquals(3, typed.run("export"), typed.err());
      assertTrue(typed.out().endsWith("\"export\":\"begin\"}\n"), typed.out());
      Typed atOnce = at(server);
      assertEquals(3, atOnce.run("export", "--format=csv"), atOnce.err());
      assertEquals("", atOnce.out());
    }
  }

  @Test
  void pageThatIsCutOffIsReadAgain() throws IOException {
    String cut = FIRST.substring(0, FIRST.length() - 5);
    try (ScriptedServer server = new ScriptedServer(cut, FIRST, LAST)) {
      Typed typed = at(server);
      assertEquals(0, typed.run("export"), typed.err());
      assertEquals(
          "{\"key\":\"a\",\"value\":\"1,5\",\"etag\":\"\\\"7\\\"\",\"permanent\":true,\"export\":\"begin\"}\n{\"key64\":\"_w\",\"value\":\"2\",\"etag\":\"\\\"7\\\"\",\"permanent\":true,\"export\":\"end\"}\n",
          typed.out());
    }
  }

  @Test
  void fileThatExistsIsReplacedOnlyByForce() throws IOException {
    Path file = Files.writeString(folder.resolve("all.ndjson"), "mine");
    try (ScriptedServer server = new ScriptedServer(LAST)) {
      Typed typed = at(server);
      assertEquals(2, typed.run("export", "-o", file.toString()));
      assertTrue(typed.err().contains("exists"), typed.err());
      assertEquals("mine", Files.readString(file));
      assertEquals(0, at(server).run("export", "--force", "-o", file.toString()));
      assertEquals(
          "{\"key64\":\"_w\",\"value\":\"2\",\"etag\":\"\\\"7\\\"\",\"permanent\":true,\"export\":\"whole\"}\n",
          Files.readString(file));
    }
  }

  @Test
  void exportThatFailsLeavesNoFile() throws IOException {
    String refusal = "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n";
    try (ScriptedServer server = new ScriptedServer(FIRST, refusal)) {
      assertEquals(3, at(server).run("export", "-o", folder.resolve("all.csv").toString()));
      assertEquals(List.of(), files());
    }
  }

  @Test
  void fullDiskIsNoSuccess() throws IOException {
    assumeTrue(Files.exists(Path.of("/dev/full")));
    try (ScriptedServer server = new ScriptedServer(LAST)) {
      Typed typed = at(server);
      assertEquals(5, typed.run("export", "-o", "/dev/full"));
      assertTrue(typed.err().contains("No space left on device"), typed.err());
    }
  }
}
