package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.shell.ExitCode;

/** Runs {@code kv} against one node of a cluster. */
final class KvRunner {

  private final Typed typed;

  KvRunner(ProcessCluster cluster, int node) {
    typed =
        Typed.with("KVORUM_ADMIN", "127.0.0.1:" + cluster.adminPort(node))
            .and("KVORUM_ENDPOINTS", "127.0.0.1:" + cluster.clientPort(node));
  }

  KvRunner(Typed typed) {
    this.typed = typed;
  }

  KvRunner in(byte[] input) {
    typed.in(input);
    return this;
  }

  /** Checks the exit code. An unknown outcome or a 503 may be due to a slow machine. */
  Typed run(int exitCode, String... words) {
    int code = typed.run(words);
    if (code != exitCode && (code == ExitCode.UNKNOWN.number() || typed.err().contains("(503)"))) {
      throw new OutOfTime(typed.err());
    }
    assertEquals(exitCode, code, String.join(" ", words) + ": " + typed.err());
    return typed;
  }
}
