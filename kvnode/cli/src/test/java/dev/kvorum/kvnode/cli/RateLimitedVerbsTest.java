package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.cli.shell.RateLimitRetry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class RateLimitedVerbsTest {
  private static final String LIMITED =
      response(
          "429 Too Many Requests\r\nRetry-After: 30",
          "application/problem+json",
          "{\"type\":\"urn:kvorum:problem:rate-limited\",\"title\":\"Limited\"}");

  private final Duration usualPause = RateLimitRetry.pause();

  @BeforeEach
  void shortenThePause() {
    RateLimitRetry.setPause(Duration.ofMillis(1));
  }

  @AfterEach
  void restoreThePause() {
    RateLimitRetry.setPause(usualPause);
  }

  @Test
  void aScanWaitsBeyondItsTimeout() throws IOException {
    try (var server =
        new ScriptedServer(
            LIMITED, lines("{\"key\":\"a\",\"value\":\"1\",\"etag\":\"\\\"7\\\"\"}\n"))) {
      Typed typed = Typed.with("KVORUM_ENDPOINTS", server.url());
      assertEquals(0, typed.run("scan"), typed.err());
      assertEquals("a\t1\n", typed.out());
    }
  }

  @Test
  void anImportOutlastsMoreRefusalsThanItHasTries(@TempDir Path folder) throws IOException {
    List<String> script = new ArrayList<>(Collections.nCopies(16, LIMITED));
    script.add(lines("{\"status\":201,\"etag\":\"\\\"7\\\"\"}\n{\"lines\":1,\"failed\":0}\n"));
    Path file = Files.writeString(folder.resolve("rows.csv"), "key,value\na,1\n");
    try (var server = new ScriptedServer(script.toArray(String[]::new))) {
      Typed typed = Typed.with("KVORUM_ENDPOINTS", server.url());
      assertEquals(0, typed.run("import", file.toString(), "--json"), typed.err());
      assertEquals("{\"written\":1,\"rejected\":0}\n", typed.out());
    }
  }

  private static String lines(String body) {
    return response("200 OK", "application/x-ndjson", body);
  }

  private static String response(String status, String type, String body) {
    return "HTTP/1.1 %s\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(status, type, body.length(), body);
  }
}
