package dev.kvorum.operator.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVKeyspaceStatus;
import dev.kvorum.operator.live.MockedCluster;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnableKubernetesMockClient(https = false, crud = true)
class KeyspaceReconcilerTest {
  private static final String ORDERS = "/admin/keyspaces/orders";
  private static final String DELETE = "deletionPolicy: Delete";
  private static final String REFUSED = "engine: lmdb, " + DELETE;

  KubernetesMockServer api;
  KubernetesClient client;
  @AutoClose private MockedCluster<KVKeyspaceStatus, KVKeyspace> cluster;

  @BeforeEach
  void start() throws IOException {
    cluster =
        new MockedCluster<>(
            api, client, KVKeyspace.class, admin -> new KeyspaceReconciler(client, admin, "test"));
    cluster.ask("PUT", ORDERS, "{}");
  }

  @Test
  void failedReconciliationEndsReadyWithOneEvent() throws Exception {
    assertEquals("True", cluster.apply("orders", "").at("/conditions/1/status").asText());
    cluster.fail("orders");
    assertEquals("False", cluster.fail("orders").path("status").asText());
    assertEquals(List.of("Warning: a fault"), cluster.events("ReconcileFailed"));
  }

  @Test
  void refusedResourceDropsNothing() throws Exception {
    assertEquals("Refused", cluster.apply("orders", REFUSED).at("/conditions/0/reason").asText());
    assertDeletionKeeps("orders");
  }

  @ParameterizedTest
  @CsvSource({"0h, is deleted with its data", "2d, restores it within 2d"})
  void resourceChoosesHowLongItsDroppedDataStays(String time, String event) throws Exception {
    cluster.apply("orders", DELETE + ", keepDropped: " + time);

    assertTrue(cluster.delete("orders"));

    assertTrue(cluster.lastQuery().contains("keep=" + time), cluster.lastQuery());
    assertTrue(cluster.events("KeyspaceDropped").getFirst().endsWith(event));
  }

  @Test
  void resourceThatNoNodeHasSeenDropsNothing() throws Exception {
    cluster.intercept(502);
    cluster.apply("orders", DELETE);
    cluster.endInterception();
    assertDeletionKeeps("orders");
  }

  @Test
  void duplicateDropsNothingAfterTheFirstResourceIsGone() throws Exception {
    cluster.apply("orders", "");
    assertEquals(
        "NameTaken",
        cluster.apply("second", "name: orders, " + DELETE).at("/conditions/0/reason").asText());
    assertDeletionKeeps("orders");
    assertDeletionKeeps("second");
  }

  @Test
  void keyspaceThatAnotherResourceNamesIsKeptWithAnEvent() throws Exception {
    cluster.apply("orders", DELETE);
    cluster.apply("second", "name: orders");
    assertDeletionKeeps("orders");
    assertEquals(
        List.of("Warning: keyspace orders is not dropped: KVKeyspace second names it, too"),
        cluster.events("KeyspaceKept"));
  }

  @Test
  void retainCountsThoughTheOperatorSeesItOnlyAtTheDeletion() throws Exception {
    cluster.apply("orders", DELETE);
    cluster.write("orders", "deletionPolicy: Retain");
    assertDeletionKeeps("orders");
  }

  @Test
  void laterKeyspaceThatDoesNotFitTheResourceIsKept() throws Exception {
    cluster.apply("orders", "shards: 2, " + DELETE);
    cluster.ask("DELETE", ORDERS, "");
    cluster.ask("PUT", ORDERS, "{}");
    assertDeletionKeeps("orders");
  }

  @Test
  void acceptedResourceDropsWithAnEventAlsoAfterARefusedChange() throws Exception {
    cluster.apply("orders", DELETE);
    cluster.apply("orders", REFUSED);
    cluster.reconcile("orders");
    assertDeletionDrops();
    assertEquals(
        List.of(
            "Normal: KVKeyspace orders was deleted, and keyspace orders is dropped: 'kubectl kv keyspaces undrop 1' restores it within 7 days"),
        cluster.events("KeyspaceDropped"));
  }

  @Test
  void answerOfAProxyIsNoDrop() throws Exception {
    cluster.apply("orders", DELETE);
    for (int status : List.of(200, 404, 409)) {
      cluster.intercept(status);
      assertFalse(cluster.delete("orders"));
    }
    cluster.endInterception();
    assertDeletionDrops();
  }

  @Test
  void resourceThatTheReleasedOperatorRefusedDropsNothing() throws Exception {
    cluster.writeAsReleased("orders", DELETE, KeyspaceReconciler.FINALIZER, "False");
    assertDeletionKeeps("orders");
    // It called a refused resource accepted while no node answered.
    cluster.writeAsReleased("orders", REFUSED, KeyspaceReconciler.FINALIZER, "True");
    assertDeletionKeeps("orders");
  }

  @Test
  void resourceThatTheReleasedOperatorAcceptedStillDrops() throws Exception {
    cluster.writeAsReleased("orders", DELETE, KeyspaceReconciler.FINALIZER, "True");
    cluster.intercept(502);
    cluster.reconcile("orders");
    cluster.endInterception();
    assertDeletionDrops();
  }

  @Test
  void removedSettingsAreShownAndNamedOnceUntilTheyAreTurnedOff() throws Exception {
    cluster.apply("orders", "defaultTtl: 30m, history: 1h, quota: 1Ki");
    JsonNode status = cluster.apply("orders", "");
    cluster.reconcile("orders");
    assertEquals("30m", status.at("/settings/defaultTtl").asText());
    assertEquals("1h", status.at("/settings/history").asText());
    assertEquals(1024, status.at("/settings/quotaBytes").asLong());
    assertEquals("Warning", status.at("/conditions/2/type").asText());
    String text =
        "Warning: '%s' is in force, but not in the spec: add that line to keep it, or '%s' to turn it off";
    assertEquals(
        List.of(
            text.formatted("defaultTtl: 30m", "defaultTtl: none"),
            text.formatted("history: 1h", "history: none"),
            text.formatted("quota: \"1024\"", "quota: \"0\"")),
        cluster.events("SettingNotInSpec"));
    status = cluster.apply("orders", "defaultTtl: none, history: none, quota: \"0\"");
    assertEquals("none", status.at("/settings/defaultTtl").asText());
    assertEquals(2, cluster.apply("orders", "").path("conditions").size());
  }

  @Test
  void statusFitsTheReleasedCrd() throws Exception {
    String released =
        "{'components':{'schemas':{'dev.kvorum.v1alpha1.KVKeyspace':{'properties':{'status':{'properties':{'id':{}}}}}}}}";
    api.expect()
        .get()
        .withPath("/openapi/v3/apis/kvorum.dev/v1alpha1")
        .andReturn(200, released.replace('\'', '"'))
        .always();
    JsonNode status = cluster.apply("orders", "");
    assertTrue(status.has("id"));
    assertFalse(status.has("settings"));
  }

  @Test
  void quotaBelowOneByteIsNamed() throws Exception {
    assertEquals(
        "QuotaInMillibytes",
        cluster.apply("orders", "quota: 500m").at("/conditions/2/reason").asText());
  }

  @Test
  void shardsOfTheClusterWin() throws Exception {
    String path = "/admin/keyspaces/default";
    cluster.ask("PUT", path, "{\"shards\":4}");
    JsonNode status = cluster.apply("default", "shards: 8, history: 1h");
    assertEquals(4, cluster.ask("GET", path, "").path("shardsWanted").asInt());
    assertEquals("1h", cluster.ask("GET", path, "").path("history").asText());
    assertEquals("True", status.at("/conditions/1/status").asText());
    assertEquals("ShardsIgnored", status.at("/conditions/2/reason").asText());
    assertEquals(2, cluster.apply("default", "shards: 4, history: 1h").path("conditions").size());
  }

  @Test
  void replicationFactorOfTheClusterWins() throws Exception {
    String path = "/admin/keyspaces/default";
    cluster.ask("PUT", path, "{\"replicationFactor\":3}");
    JsonNode status = cluster.apply("default", "replicationFactor: 1, history: 1h");
    assertEquals(3, cluster.ask("GET", path, "").path("replicationFactor").asInt());
    assertEquals("ReplicationFactorIgnored", status.at("/conditions/2/reason").asText());
  }

  @Test
  void readOnlyFollowsTheSpecAndStaysWithoutIt() throws Exception {
    assertTrue(cluster.apply("orders", "readOnly: true").at("/settings/readOnly").asBoolean());

    JsonNode status = cluster.apply("orders", "history: 1h");
    assertTrue(cluster.ask("GET", ORDERS, "").path("readOnly").asBoolean());
    assertEquals("SettingNotInSpec", status.at("/conditions/2/reason").asText());

    cluster.apply("orders", "readOnly: false");
    assertFalse(cluster.ask("GET", ORDERS, "").path("readOnly").asBoolean());
  }

  /** The request could arrive in the pause of a switch, which readOnly: false would end. */
  @Test
  void anotherChangeDoesNotRepeatReadOnly() throws Exception {
    cluster.apply("orders", "readOnly: false, history: 1h");

    JsonNode sent = cluster.ask("GET", ORDERS, "");
    assertEquals("1h", sent.path("history").asText());
    assertFalse(sent.has("readOnly"));
  }

  @ParameterizedTest
  @CsvSource({"switching, Switching, false", "retired, Retired, true"})
  void keyspaceThatHandsOverIsNeitherChangedNorDropped(String phase, String reason, boolean goes)
      throws Exception {
    cluster.apply("orders", DELETE);
    cluster.setPhase("orders", phase);
    List<String> before = cluster.changes();

    JsonNode status = cluster.apply("orders", "history: 1h, " + DELETE);

    assertEquals("True", status.at("/conditions/0/status").asText());
    assertEquals("False", status.at("/conditions/1/status").asText());
    assertEquals(reason, status.at("/conditions/1/reason").asText());
    assertEquals(goes, cluster.delete("orders"));
    assertEquals(before, cluster.changes());
  }

  @Test
  void nameOfAStandbyIsNotTaken() throws Exception {
    cluster.ask("PUT", "/admin/keyspaces/carts+2", "{}");
    cluster.setPhase("carts+2", "standby");

    assertEquals("Standby", cluster.apply("carts", "").at("/conditions/1/reason").asText());
    assertFalse(cluster.has("/admin/keyspaces/carts"));
    assertEquals("Active", cluster.apply("cart", "").at("/conditions/1/reason").asText());

    cluster.setPhase("carts+2", "dropped");
    cluster.apply("carts", "");
    assertEquals("StandbyDeleted", cluster.apply("carts", "").at("/conditions/1/reason").asText());
    assertFalse(cluster.has("/admin/keyspaces/carts"));
  }

  private void assertDeletionKeeps(String resource) throws Exception {
    assertTrue(cluster.delete(resource));
    assertTrue(cluster.has(ORDERS), "the keyspace was dropped");
  }

  private void assertDeletionDrops() throws Exception {
    assertTrue(cluster.delete("orders"));
    assertFalse(cluster.has(ORDERS), "the keyspace is still there");
  }
}
