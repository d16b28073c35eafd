package dev.kvorum.kvnode.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.plugin.FakeNamespace.Call;
import dev.kvorum.kvnode.plugin.FakeNamespace.Refusal;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One run of the real {@code kubectl kv salvage}, whose calls of kubectl go to a LostCluster. */
record SalvageRun(int code, String output, List<Call> calls) {
  private static final Path PLUGIN = Path.of("bin/kubectl-kv").toAbsolutePath();
  private static final Path STAND_IN =
      Path.of("src/test/resources/plugin/remote-kubectl.sh").toAbsolutePath();

  private static final int CALLS_MAX = 2_000;

  /** What becomes of a call of kubectl. */
  enum Fate {
    ANSWERED,
    /** Kubernetes doesn't get the call. */
    FAILS,
    /** Kubernetes carries the call out, and the command is killed before it learns that. */
    KILLS
  }

  /**
   * @param typed the user's input
   * @param fates gets each call with its number before Kubernetes does, and may change the cluster
   */
  static SalvageRun of(
      LostCluster cluster,
      Path scratch,
      List<String> options,
      String typed,
      BiFunction<Integer, Call, Fate> fates) {
    try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      Path laptop = Files.createTempDirectory(scratch, "laptop");
      var builder = new ProcessBuilder(new ArrayList<>(List.of(PLUGIN.toString(), "salvage")));
      builder.command().addAll(options);
      builder.environment().put("BASH_ENV", STAND_IN.toString());
      builder.environment().put("KUBERC", laptop.resolve("kuberc").toString());
      builder.environment().put("PORT", String.valueOf(server.getLocalPort()));
      builder.environment().put("TMPDIR", laptop.toString());
      builder.redirectInput(Files.writeString(laptop.resolve("typed"), typed).toFile());
      builder.redirectErrorStream(true).redirectOutput(laptop.resolve("output").toFile());
      Process process = builder.start();
      try {
        List<Call> calls = serve(server, process, cluster, fates);
        return new SalvageRun(
            process.exitValue(), Files.readString(laptop.resolve("output")), calls);
      } finally {
        kill(process);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A run with {@code --yes}, in which Kubernetes answers each call. */
  static SalvageRun of(LostCluster cluster, Path scratch, String... options) {
    List<String> all = Stream.concat(Stream.of("--yes"), Stream.of(options)).toList();
    return of(cluster, scratch, all, "", (_, _) -> Fate.ANSWERED);
  }

  SalvageRun assertEnded(int expectedCode, String pattern) {
    assertEquals(expectedCode, code, output);
    assertTrue(Pattern.compile(pattern).matcher(output).find(), output);
    return this;
  }

  SalvageRun assertNoChange() {
    assertEquals(List.of(), calls.stream().filter(Call::isChange).toList());
    return this;
  }

  SalvageRun assertNotPrinted(String text) {
    assertFalse(output.contains(text), output);
    return this;
  }

  private static List<Call> serve(
      ServerSocket server,
      Process process,
      LostCluster cluster,
      BiFunction<Integer, Call, Fate> fates)
      throws IOException {
    List<Call> calls = new ArrayList<>();
    server.setSoTimeout(20);
    while (process.isAlive()) {
      try (Socket socket = server.accept()) {
        Call call = read(new BufferedInputStream(socket.getInputStream()));
        assertTrue(calls.size() < CALLS_MAX, "the command waits for ever");
        Fate fate = fates.apply(calls.size(), call);
        calls.add(call);
        String answer = fate == Fate.FAILS ? "1\0the connection was refused" : run(cluster, call);
        cluster.step();
        if (fate == Fate.KILLS) {
          kill(process);
        } else {
          socket.getOutputStream().write((answer + "\0").getBytes(UTF_8));
        }
      } catch (SocketTimeoutException _) {
        // The loop looks whether the command has ended.
      }
    }
    return calls;
  }

  private static String run(LostCluster cluster, Call call) {
    try {
      return "0\0" + cluster.kubernetes.run(call);
    } catch (Refusal refusal) {
      return "1\0" + refusal.getMessage();
    }
  }

  private static void kill(Process process) {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroyForcibly().onExit().join();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  private static Call read(InputStream in) throws IOException {
    List<String> words = new ArrayList<>();
    for (int left = Integer.parseInt(field(in)); left > 0; left--) {
      words.add(field(in));
    }
    return new Call(words, field(in));
  }

  private static String field(InputStream in) throws IOException {
    var bytes = new ByteArrayOutputStream();
    for (int next = in.read(); next != 0; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      bytes.write(next);
    }
    return bytes.toString(UTF_8);
  }
}
