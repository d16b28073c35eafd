package dev.kvorum.operator.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A {@code KVKeyspace} makes its keyspace, and one that was dropped by mistake comes back. */
@OnKubernetes
@Tag("ready")
class KeyspaceTest {

  private static final String RESOURCE =
      """
      apiVersion: kvorum.dev/v1alpha1
      kind: KVKeyspace
      metadata: {name: sessions}
      spec: {cluster: %s, shards: 2, history: 1h0m0s, deletionPolicy: Delete}
      """
          .formatted(TestCluster.NAME);

  private static final int SILENCE_MILLIS_MAX = 120_000;

  /** Of a watch: its head, and some minutes of idle events. */
  private static final int LINES_MAX = 300;

  @TempDir private Path directory;

  @Test
  void aKeyspaceThatWasDroppedByMistakeComesBack(TestCluster cluster) throws Exception {
    cluster.apply("{}");
    cluster.awaitSettled();
    apply(cluster, RESOURCE, "Ready");
    cluster.kv(0, "put", "--keyspace", "sessions", "a", "kept");
    cluster.kubectl("delete", "kvkeyspace", "sessions");
    String listed = cluster.kv(0, "keyspaces", "list");
    assertTrue(listed.contains("sessions~1 "), listed);
    cluster.kv(0, "keyspaces", "undrop", "1");
    String events = cluster.kubectl("get", "events", "--field-selector=reason=KeyspaceDropped");
    assertTrue(events.contains("kv keyspaces undrop 1"), events);
    apply(cluster, RESOURCE.replace("shards: 2", "mode: leaderless"), "Accepted=False");
    cluster.kubectl("delete", "kvkeyspace", "sessions"); // it was refused, so the key must stay
    apply(cluster, RESOURCE, "Ready");
    assertEquals(
        "1h",
        cluster
            .kubectl("get", "kvkeyspace/sessions", "--output=jsonpath={.status.settings.history}")
            .strip());
    assertEquals("kept", cluster.kv(0, "get", "--keyspace", "sessions", "a").strip());
    cluster.figure("a KVKeyspace was made, dropped and restored, and its key is there");
    watchThroughTheIngress(cluster);
  }

  /** An ingress that buffers the stream would never pass the change on. */
  private static void watchThroughTheIngress(TestCluster cluster) throws IOException {
    new Keys(cluster).write(1); // waits until the ingress knows the cluster
    URI ingress = cluster.settings().ingress();
    try (var socket =
        new Socket(ingress.getHost(), ingress.getPort() < 0 ? 80 : ingress.getPort())) {
      socket.setSoTimeout(SILENCE_MILLIS_MAX);
      String request = "GET /watch/sessions HTTP/1.1\r\nHost: " + cluster.host() + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      var events = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      assertEquals("HTTP/1.1 200 OK", events.readLine());
      cluster.kv(0, "put", "--keyspace", "sessions", "b", "watched");
      assertTrue(
          events.lines().limit(LINES_MAX).anyMatch(line -> line.contains("\"value\":\"watched\"")));
    }
    cluster.figure("a watch got a change through the ingress");
  }

  private void apply(TestCluster cluster, String resource, String condition) throws IOException {
    Path file = Files.writeString(directory.resolve("keyspace.yaml"), resource);
    cluster.kubectl("apply", "--filename=" + file);
    cluster.kubectl("wait", "--for=condition=" + condition, "kvkeyspace/sessions", "--timeout=5m");
  }
}
