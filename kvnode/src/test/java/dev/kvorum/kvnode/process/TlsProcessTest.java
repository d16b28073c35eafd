package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A running cluster of real nodes is closed step by step. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
public class TlsProcessTest {

  private static final int NODES = 3;
  private static final TestCa CA = new TestCa("cluster");
  private static final String WAIT = " --timeout=60s";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final List<String> flags = new ArrayList<>();
  private final int tlsPorts = FreePorts.first(NODES);
  private KeyFiles files;

  @Test
  void aClusterIsClosedWithoutLosingAWriteAndARevocationNamesAPausedNode() throws Exception {
    files = CA.write(folder.resolve("tls"), CA.issue());
    try (var cluster = new ProcessCluster(folder, NODES, "rocksdb", flags)) {
      cluster.awaitReady();
      try (var writers = new KeyWriters(cluster, 2)) {
        roll(cluster, "--tls-nodes=preferred");
        roll(cluster, "--tls-nodes=required");
        writers.stop();
        assertTrue(writers.written() > 20, () -> writers.written() + " writes");
        writers.readAll(0);
      }
      roll(cluster, "--tls-nodes=required", "--access=enforced");
      succeeded(kv(0, "users add orders --grant default:orders/:read,write"));
      String token = succeeded(kv(1, "tokens create orders")).strip();
      assertEquals(401, status(cluster, 2, ""));
      assertEquals(404, status(cluster, 2, token));

      for (int node = 0; node < NODES; node++) {
        cluster.kill(node);
      }
      for (int node = 0; node < NODES; node++) {
        start(cluster, node, "--tls-nodes=required", "--access=enforced");
      }
      cluster.awaitReady();
      ProcessCluster.await(
          "the token has outlived the restart", () -> status(cluster, 2, token) == 404);

      cluster.pause(2);
      ProcessCluster.await(
          "meta has a leader", () -> kv(0, "users add other").out().contains("user other"));
      Typed revoked = kv(0, "tokens revoke " + token.substring(4, 16));
      assertTrue(
          revoked.err().contains(cluster.peerPort(2) + " (ordinal 2) has not confirmed"),
          revoked.err());
      assertEquals(401, status(cluster, 0, token));
      cluster.resume(2);
      ProcessCluster.await("the paused node has heard", () -> status(cluster, 2, token) == 401);

      TestCa.Issued renewed = CA.issue();
      CA.write(folder.resolve("tls"), renewed);
      String serial = "\"serial\":\"%X\"".formatted(renewed.certificate().getSerialNumber());
      ProcessCluster.await(
          "it shows the renewed certificate", () -> kv(1, "status --json").out().contains(serial));
      assertFalse(Files.readString(folder.resolve("node1.log")).contains(token.substring(20)));
    }
  }

  private void roll(ProcessCluster cluster, String... modes) throws Exception {
    for (int node = 0; node < NODES; node++) {
      int each = node;
      cluster.stop(node);
      start(cluster, node, modes);
      ProcessCluster.await("node " + node + " is ready", () -> cluster.isReady(each));
    }
  }

  private void start(ProcessCluster cluster, int node, String... modes) throws IOException {
    flags.clear();
    flags.addAll(List.of(modes));
    flags.addAll(
        List.of(
            "--tls-cert=" + files.certificate(),
            "--tls-key=" + files.key(),
            "--tls-ca=" + files.ca(),
            "--tls-name=" + TestCa.NAME,
            "--client-tls-port=0",
            "--admin-tls-port=" + (tlsPorts + node)));
    cluster.start(node);
  }

  private Typed kv(int node, String words) {
    return administrator(files, tlsPorts + node, words);
  }

  /** Runs {@code kv} with the nodes' own certificate. */
  public static Typed administrator(KeyFiles files, int adminTlsPort, String words) {
    Typed typed =
        Typed.with("KVORUM_ADMIN", "https://127.0.0.1:" + adminTlsPort)
            .and("KVORUM_CA", files.ca().toString())
            .and("KVORUM_CERT", files.certificate().toString())
            .and("KVORUM_KEY", files.key().toString());
    typed.run((words.startsWith("status") ? words : words + WAIT).split(" "));
    return typed;
  }

  /** On a busy machine meta may lose its leader. */
  public static String succeeded(Typed typed) {
    if (typed.err().contains("(50")) {
      throw new OutOfTime(typed.err());
    }
    assertFalse(typed.out().isEmpty(), typed.err());
    return typed.out();
  }

  private static int status(ProcessCluster cluster, int node, String token) {
    Map<String, String> headers =
        token.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + token);
    try (var http = new RawHttp(cluster.clientPort(node), 90_000)) {
      return http.send("GET", "/kv/default/orders/1?timeout=60s", headers, "").status();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
