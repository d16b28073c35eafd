package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Change;
import dev.kvorum.client.From;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchListener;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The certificate of real nodes expires and is renewed, while peers, a client and a watch use it.
 */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class CertificateExpiryProcessTest {

  private static final int NODES = 3;

  /** Nodes must read the files, and the client must connect, within this time. */
  private static final Duration SHORT_LIFE = Duration.ofSeconds(40);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final int tlsPorts = FreePorts.first(2 * NODES);
  private final TestCa ca = new TestCa("first");
  private final List<String> written = new ArrayList<>();
  private final Watcher watcher = new Watcher();
  private KeyFiles files;
  @AutoClose private ProcessCluster cluster;

  @BeforeEach
  void start() throws IOException {
    files = ca.write(folder.resolve("tls"), ca.issue());
    cluster = ProcessCluster.of(this::node, folder, NODES);
    cluster.startAll();
    cluster.awaitReady();
    cluster.awaitNewestLevel();
    SickCluster.kvAt(cluster.adminPort(0), "keyspaces create orders --history 1h --timeout=60s");
  }

  @Test
  void anExpiryStopsOnlyNewClientsAndARenewalNeedsNoRestart() throws Exception {
    Instant expiry = Instant.now().plus(SHORT_LIFE);
    present(ca, ca.issueUntil(expiry));
    try (Kvorum client = client();
        Watch _ = client.keyspace("orders").watch("", From.NOW, watcher)) {
      Keyspace orders = client.keyspace("orders");
      ProcessCluster.await(
          "the certificate has expired",
          () -> {
            put(orders);
            return Instant.now().isAfter(expiry.plusSeconds(2));
          });
      awaitAllChanges();
      assertEquals(List.of(), watcher.retries);
      assertNewClientIsToldOfTheExpiry();

      restartAll(); // so that the nodes and the watch need new connections
      try (Kvorum plain =
          Kvorum.builder().endpoints("http://127.0.0.1:" + cluster.clientPort(1)).build()) {
        put(plain.keyspace("orders"));
      }
      watcher.retries.clear();
      watcher.await("the watch tries again", () -> watcher.retries.size() > 1);

      present(ca, ca.issue());
      put(orders);
      awaitAllChanges();

      watcher.retries.clear();
      var nextCa = new TestCa("second");
      present(nextCa, nextCa.issue());
      put(orders);
      awaitAllChanges();
      assertEquals(List.of(), watcher.retries);

      restartAll(); // the client has to read its file of CAs again
      put(orders);
      awaitAllChanges();
      written.forEach(key -> assertEquals(key, orders.get(key).orElseThrow().text()));
    }
  }

  private void assertNewClientIsToldOfTheExpiry() {
    try (Kvorum late = client()) {
      String refusal =
          assertThrows(KvorumException.class, () -> late.keyspace("orders").get("0")).getMessage();
      assertTrue(refusal.contains("expired"), refusal);
    }
    String said = TlsProcessTest.administrator(files, tlsPorts + NODES, "status").err();
    assertTrue(said.contains("expired"), said);
  }

  private void present(TestCa issuer, TestCa.Issued issued) {
    issuer.write(folder.resolve("tls"), issued);
    String serial = "\"serial\":\"%X\"".formatted(issued.certificate().getSerialNumber());
    ProcessCluster.await(
        "all nodes present " + serial,
        () ->
            IntStream.range(0, NODES)
                .allMatch(node -> cluster.awaitStatus(node).toString().contains(serial)));
  }

  private void restartAll() throws IOException, InterruptedException {
    for (int node = 0; node < NODES; node++) {
      cluster.stop(node);
      cluster.start(node);
      cluster.awaitReady();
    }
  }

  private void put(Keyspace keyspace) {
    String key = String.valueOf(written.size());
    keyspace.put(key, key);
    written.add(key);
  }

  private void awaitAllChanges() {
    watcher.await("the watch has all changes", () -> watcher.keys.containsAll(written));
  }

  private Kvorum client() {
    return Kvorum.builder().endpoints("https://127.0.0.1:" + tlsPorts).caFile(files.ca()).build();
  }

  private ProcessBuilder node(List<String> arguments) {
    int node = Integer.parseInt(arguments.get(1).replaceAll(".*node", ""));
    List<String> all = new ArrayList<>(arguments);
    all.addAll(
        List.of(
            "--tls-nodes=required",
            "--tls-cert=" + files.certificate(),
            "--tls-key=" + files.key(),
            "--tls-ca=" + files.ca(),
            "--tls-name=" + TestCa.NAME,
            "--tls-new-ca-delay=15s",
            "--client-tls-port=" + (tlsPorts + node),
            "--admin-tls-port=" + (tlsPorts + NODES + node)));
    return PackagedNode.command(all);
  }

  private static final class Watcher implements WatchListener {
    final Set<String> keys = ConcurrentHashMap.newKeySet();
    final List<Throwable> retries = new CopyOnWriteArrayList<>();
    final List<Throwable> errors = new CopyOnWriteArrayList<>();

    void await(String what, BooleanSupplier holds) {
      ProcessCluster.await(what, () -> !errors.isEmpty() || holds.getAsBoolean());
      assertEquals(List.of(), errors, "the watch has ended");
    }

    @Override
    public void onChange(Change change) {
      keys.add(change.key());
    }

    @Override
    public void onRetry(KvorumException cause) {
      retries.add(cause);
    }

    @Override
    public void onError(Throwable cause) {
      errors.add(cause);
    }
  }
}
