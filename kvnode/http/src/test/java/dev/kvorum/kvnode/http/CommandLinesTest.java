package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Checkout;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Typical curl commands. */
@Tag("process")
class CommandLinesTest {

  private static final long TIMEOUT_SECONDS = 300;

  @AutoClose private final TestServers servers = new TestServers();

  @TempDir private Path directory;

  @BeforeEach
  void fill() throws IOException {
    servers.client("PUT /kv/default/a", "one");
  }

  @Test
  void curlKeepsAFileUpToDateFromTheFirstTimeOn() throws Exception {
    String get = "curl -sS -w '%{http_code}' --etag-compare tag --etag-save tag -o value $URL/a";
    assertEquals("200", run(get));
    assertEquals("304", run(get));
    assertEquals("one", Files.readString(directory.resolve("value")));
    servers.client("PUT /kv/default/a", "two");
    assertEquals("200", run(get));
    assertEquals("two", Files.readString(directory.resolve("value")));
  }

  @Test
  void curlBeginsWithAnEmptyFileToo() throws Exception {
    assertEquals("one", run(": > tag; curl -sS --etag-compare tag --etag-save tag $URL/a"));
  }

  @Test
  @Tag("example")
  void theDocumentedWayToWriteAKeyIsGoodForTheLongest() throws Exception {
    var command =
        Pattern.compile("key64=\\$\\(printf %s 'a/../b' (.*)\\)\"")
            .matcher(Files.readString(Checkout.file("docs/reference/http.md")));
    assertTrue(command.find());
    String key = "a/../?>" + "k".repeat(1017);
    String encoded = "$(printf %s '" + key + "' " + command.group(1) + ")";
    assertEquals("201", run("curl -sS -w '%{http_code}' -T a \"$URL?key64=" + encoded + "\""));
    assertArrayEquals(key.getBytes(StandardCharsets.US_ASCII), servers.store.lastCommand.key());
  }

  /** Returns the output. */
  private String run(String script) throws Exception {
    File output = directory.resolve("output").toFile();
    Files.writeString(directory.resolve("a"), "from a file");
    var builder = new ProcessBuilder("sh", "-c", script).directory(directory.toFile());
    builder
        .environment()
        .put("URL", "http://127.0.0.1:" + servers.servers.clientPort() + "/kv/default");
    Process process = builder.redirectErrorStream(true).redirectOutput(output).start();
    assertTrue(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS), script);
    return Files.readString(output.toPath());
  }
}
