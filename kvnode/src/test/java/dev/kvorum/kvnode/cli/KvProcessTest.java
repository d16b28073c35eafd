package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.kvnode.JavaProcess;
import dev.kvorum.kvnode.Main;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv} as a process, for behaviour that depends on the system's files and names. */
class KvProcessTest {

  private static final File FULL = new File("/dev/full");

  @AutoClose private FakeKvServer store;

  @TempDir private Path folder;

  @BeforeEach
  void start() throws IOException {
    store = new FakeKvServer();
  }

  private record Ended(int code, String err) {}

  private Ended run(List<String> flags, Redirect out, String... words) throws Exception {
    return ended(kv(flags, words).redirectOutput(out));
  }

  private ProcessBuilder kv(List<String> flags, String... words) {
    List<String> quick = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
    quick.addAll(flags);
    ProcessBuilder builder = JavaProcess.of(quick, Main.class.getName(), List.of(words));
    builder.environment().put("KVORUM_ENDPOINTS", store.url());
    builder.environment().put("LC_ALL", "C.UTF-8");
    return builder;
  }

  private static Ended ended(ProcessBuilder builder) throws Exception {
    Process process = builder.start();
    process.getOutputStream().close();
    String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Ended(process.waitFor(), err);
  }

  @Test
  void aFullDiskIsNoSuccess() throws Exception {
    assumeTrue(FULL.exists(), "there is no /dev/full");
    store.values.put("a".getBytes(StandardCharsets.UTF_8), new byte[100_000]);
    for (List<String> verb : List.of(List.of("get", "a"), List.of("put", "b", "1"))) {
      Ended ended = run(List.of(), Redirect.to(FULL), verb.toArray(String[]::new));
      assertEquals(5, ended.code(), verb + ended.err());
      assertTrue(ended.err().contains("not complete: No space left on device"), ended.err());
    }
  }

  @Test
  void aClosedOutputPipeIsNotAnError() throws Exception {
    store.values.put("a".getBytes(StandardCharsets.UTF_8), new byte[1 << 20]);
    ProcessBuilder kv = kv(List.of(), "get", "a");
    // The shell exits with kv's code, and head closes the pipe long before the end of the output.
    List<String> piped =
        new ArrayList<>(
            List.of("bash", "-c", "\"$@\" | head -c 1 >/dev/null; exit ${PIPESTATUS[0]}", "bash"));
    piped.addAll(kv.command());
    kv.command(piped).redirectOutput(Redirect.DISCARD);
    assertEquals(new Ended(0, ""), ended(kv));
  }

  @Test
  void eachAddressOfANameIsTried() throws Exception {
    Path hosts = folder.resolve("hosts");
    Files.writeString(hosts, "127.0.0.2 store_1\n127.0.0.1 store_1\n");
    List<String> flags = List.of("-Djdk.net.hosts.file=" + hosts);
    String url = store.url().replace("127.0.0.1", "store_1");
    Ended put = run(flags, Redirect.DISCARD, "put", "a", "1", "--endpoints", url);
    assertEquals(new Ended(0, ""), put);
    Path report = folder.resolve("report");
    Ended bench =
        run(
            flags,
            Redirect.to(report.toFile()),
            "bench",
            "put",
            "--json",
            "--connections=2",
            "--rate=100",
            "--duration=200ms",
            "--timeout=30s",
            "--endpoints",
            url);
    assertEquals(0, bench.code(), bench.err());
    assertTrue(Files.readString(report).contains("\"errors\":{}"), Files.readString(report));
  }
}
