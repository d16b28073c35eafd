package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code kv} recognises a node's answers after real proxies have changed their headers. */
@Tag("process")
@Tag("example")
class VerbsBehindProxiesTest {

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource
  void verbsWork(ProxyProcess.Kind kind) throws Exception {
    try (var servers = new TestServers();
        var proxy = ProxyProcess.start(kind, directory, servers.servers.clientPort(), "(?!)")) {
      assertEquals("", run(proxy, 0, "scan"));
      run(proxy, 1, "get index.html");
      run(proxy, 0, "put index.html old");
      run(proxy, 0, "put index.html <html>");
      run(proxy, 1, "put index.html other --if-absent");
      assertEquals("<html>", run(proxy, 0, "get index.html"));
      assertEquals("<html>", run(proxy, 0, "get index.html"), "from a cache");
      run(proxy, 0, "delete index.html");
      run(proxy, 1, "delete index.html");
      run(proxy, 0, "import -");
      assertEquals("", run(proxy, 0, "get a//b"));
      assertTrue(run(proxy, 0, "export").contains("a//b"));
      run(proxy, 0, "lock job -- true");
      run(proxy, 0, "bench fill --keys 3 --connections 1");
    }
  }

  private static String run(ProxyProcess proxy, int exitCode, String words) {
    Typed typed =
        Typed.with("KVORUM_ENDPOINTS", "http://127.0.0.1:" + proxy.port())
            .in("{\"key\":\"a//b\",\"value\":\"\"}\n".getBytes(StandardCharsets.UTF_8));
    assertEquals(exitCode, typed.run(words.split(" ")), () -> words + ": " + typed.err());
    return typed.out();
  }
}
