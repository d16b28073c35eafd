package dev.kvorum.operator.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.api.KVUserStatus;
import dev.kvorum.operator.live.MockedCluster;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(https = false, crud = true)
class UserReconcilerTest {
  private static final String ORDERS = "/admin/users/orders";

  /** The CRD counts characters, and nodes count bytes. */
  private static final String REFUSED =
      "grants: [{keyspace: default, may: [read], prefix: " + "ü".repeat(200) + "}]";

  KubernetesMockServer api;
  KubernetesClient client;
  @AutoClose private MockedCluster<KVUserStatus, KVUser> cluster;

  @BeforeEach
  void start() throws IOException {
    cluster =
        new MockedCluster<>(
            api, client, KVUser.class, admin -> new UserReconciler(client, admin, "test"));
    cluster.ask("PUT", ORDERS, "{\"admin\":\"all\"}");
    // The mock would store the Secret of a dry run.
    api.expect()
        .post()
        .withPath("/api/v1/namespaces/shop/secrets?dryRun=All")
        .andReturn(201, new Secret())
        .always();
  }

  @Test
  void failedReconciliationEndsReadyWithOneEvent() throws Exception {
    assertEquals("True", cluster.apply("orders", "").at("/conditions/1/status").asText());
    cluster.fail("orders");
    assertEquals("False", cluster.fail("orders").path("status").asText());
    assertEquals(List.of("Warning: a fault"), cluster.events("ReconcileFailed"));
  }

  /** The new cluster of a salvage would replace the token of a Secret that has an owner. */
  @Test
  void nodeWithoutQuorumDoesNotMakeAReleasedSecretOwnedAgain() throws Exception {
    cluster.apply("orders", "");
    var secret = client.secrets().inNamespace("shop").withName("kv-user-orders");
    Secret released = secret.require();
    released.getMetadata().setOwnerReferences(List.of());
    client.resource(released).update();
    cluster.refuseWrites();
    cluster.apply("orders", "");
    assertEquals(List.of(), secret.require().getMetadata().getOwnerReferences());
    cluster.endInterception();
    cluster.apply("orders", "");
    assertEquals(1, secret.require().getMetadata().getOwnerReferences().size());
    assertEquals(released.getData().get("token"), secret.require().getData().get("token"));
  }

  @Test
  void limitsFollowTheSpec() throws Exception {
    cluster.apply("orders", "limits: {requestsPerSecond: 500, bytesPerSecond: 1Ki}");
    assertEquals(
        "{\"requestsPerSecond\":500,\"bytesPerSecond\":1024}",
        cluster.ask("GET", ORDERS, "").path("limits").toString());
    cluster.apply("orders", "");
    assertEquals(
        "{\"requestsPerSecond\":0,\"bytesPerSecond\":0}",
        cluster.ask("GET", ORDERS, "").path("limits").toString());
  }

  @Test
  void unreadableLimitsStayWhileRightsAndTokenFollow() throws Exception {
    String leaked =
        cluster
            .apply("orders", "admin: all, limits: {requestsPerSecond: 500}")
            .path("tokenId")
            .asText();
    assertTrue(cluster.ask("GET", ORDERS, "").toString().contains(leaked));
    client.secrets().inNamespace("shop").delete();

    var status = cluster.apply("orders", "admin: view, limits: {requestsPerSecond: 10000000000}");
    assertEquals("InvalidSpec", status.at("/conditions/0/reason").asText());
    var user = cluster.ask("GET", ORDERS, "");
    assertEquals("view", user.path("admin").asText());
    assertEquals(500, user.at("/limits/requestsPerSecond").asInt());
    assertEquals(1, user.path("tokens").size());
    assertFalse(user.toString().contains(leaked));

    cluster.apply("orders", "admin: unknown, limits: {requestsPerSecond: 10000000000}");
    assertEquals(user, cluster.ask("GET", ORDERS, ""));
  }

  @Test
  void failedReconciliationAcceptsNoRefusedResource() throws Exception {
    cluster.apply("orders", REFUSED);
    cluster.fail("orders");
    KVUser user = client.resources(KVUser.class).inNamespace("shop").withName("orders").require();
    assertTrue(HasConditions.refusal(user.getStatus()).isPresent());
  }

  @Test
  void refusedResourceRemovesNoUser() throws Exception {
    assertEquals("Refused", cluster.apply("orders", REFUSED).at("/conditions/0/reason").asText());
    assertTrue(cluster.delete("orders"));
    assertTrue(cluster.has(ORDERS));
  }

  @Test
  void resourceOfAClusterTakesOverNoUserWithOtherTokens() throws Exception {
    cluster.ask("POST", ORDERS + "/tokens", "{\"note\":\"by hand\"}");
    cluster.write("orders", "admin: all");
    var resource = client.resources(KVUser.class).inNamespace("shop").withName("orders");
    KVUser owned = resource.get();
    owned.addOwnerReference(
        client.resources(KVCluster.class).inNamespace("shop").withName("kv").get());
    client.resource(owned).update();

    assertEquals(
        "NameTaken", cluster.apply("orders", "admin: all").at("/conditions/0/reason").asText());
    assertTrue(cluster.delete("orders"));
    assertTrue(cluster.has(ORDERS));
  }

  @Test
  void resourceThatNoNodeHasSeenRemovesNoUser() throws Exception {
    cluster.intercept(502);
    cluster.apply("orders", "admin: all");
    cluster.endInterception();
    assertTrue(cluster.delete("orders"));
    assertTrue(cluster.has(ORDERS));
  }

  @Test
  void resourceThatTheReleasedOperatorRefusedRemovesNoUser() throws Exception {
    cluster.writeAsReleased("orders", REFUSED, UserReconciler.FINALIZER, "False");
    assertTrue(cluster.delete("orders"));
    assertTrue(cluster.has(ORDERS));
    assertEquals(1, cluster.events("UserKept").size());
  }

  @Test
  void tokenOfTheReleasedOperatorIsRevokedAlsoAfterARefusedChange() throws Exception {
    cluster.ask("POST", ORDERS + "/tokens", "{\"note\":\"" + ObjectNames.TOKEN_NOTE + "\"}");
    cluster.writeAsReleased("orders", REFUSED, UserReconciler.FINALIZER, "False");
    assertTrue(cluster.delete("orders"));
    assertFalse(cluster.has(ORDERS));
  }

  @Test
  void acceptedResourceRemovesItsUserWithAnEventAlsoAfterARefusedChange() throws Exception {
    String token = cluster.apply("orders", "").path("tokenId").asText();
    cluster.apply("orders", REFUSED);
    cluster.ask("DELETE", "/admin/tokens/" + token, "");
    assertTrue(cluster.delete("orders"));
    assertFalse(cluster.has(ORDERS));
    assertEquals(1, cluster.events("UserRemoved").size());
  }

  @Test
  void answerOfAProxyIsNoRevocation() throws Exception {
    cluster.apply("orders", "");
    for (int status : List.of(200, 404)) {
      cluster.intercept(status);
      assertFalse(cluster.delete("orders"));
    }
  }
}
