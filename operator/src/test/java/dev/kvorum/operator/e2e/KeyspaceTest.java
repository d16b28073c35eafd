package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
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
      spec: {cluster: %s, shards: 2, deletionPolicy: Delete}
      """
          .formatted(TestCluster.NAME);

  @TempDir private Path directory;

  @Test
  @Tag("gate")
  void aKeyspaceThatWasDroppedByMistakeComesBack(TestCluster cluster) throws Exception {
    cluster.apply("{}");
    cluster.awaitSettled();
    apply(cluster);
    cluster.kv(0, "put", "--keyspace", "sessions", "a", "kept");
    cluster.kubectl("delete", "kvkeyspace", "sessions");
    String listed = cluster.kv(0, "keyspaces", "list");
    assertTrue(listed.contains("sessions~1 "), listed);
    cluster.kv(0, "keyspaces", "undrop", "1");
    apply(cluster);
    assertEquals("kept", cluster.kv(0, "get", "--keyspace", "sessions", "a").strip());
    cluster.figure("a KVKeyspace was made, dropped and restored, and its key is there");
  }

  private void apply(TestCluster cluster) throws IOException {
    Path file = Files.writeString(directory.resolve("keyspace.yaml"), RESOURCE);
    cluster.kubectl("apply", "--filename=" + file);
    cluster.kubectl("wait", "--for=condition=Ready", "kvkeyspace/sessions", "--timeout=5m");
  }
}
