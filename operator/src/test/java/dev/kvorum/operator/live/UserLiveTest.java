package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVUser;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Resources of users at the API server, from their creation to their deletion. */
@ExtendWith(K3s.class)
class UserLiveTest {

  private static final String READER =
      "grants: [{keyspace: default, prefix: orders/, may: [read]}]";

  private final AtomicInteger nudges = new AtomicInteger();
  private LiveCluster cluster;
  private FakeUsers users;

  @BeforeEach
  void begin(LiveCluster given) {
    cluster = given;
    users = cluster.nodes().users();
  }

  @Test
  void secretAlwaysGetsAValidTokenAndFormerOnesAreRevoked() throws Exception {
    cluster.create(3);
    var orders = create("orders", READER);
    try (LiveOperator operator = cluster.startOperator()) {
      await(orders, "Active");
      String first = orders.get().getStatus().tokenId();
      assertEquals("Authorization: Bearer " + data("token"), data("header"));
      assertEquals("orders/", users.user("orders").at("/grants/0/prefix").asText());
      users.token("orders", "made by hand");
      String byHand = users.tokens("orders").getLast();

      secret().delete();
      String second = awaitOtherToken(orders, first);
      assertEquals(List.of(byHand, second), users.tokens("orders"));

      users.revoke(second);
      String third = awaitOtherToken(orders, second);
      assertEquals(List.of(byHand, third), users.tokens("orders"));

      var rival = create("second", "name: orders");
      await(rival, "NameTaken");
      rival.delete();
      Eventually.that("the younger resource goes", () -> rival.get() == null, cluster::status);

      users.makeReadsStale(true);
      int writes = users.writes();
      until(orders, "the operator has looked twice", () -> users.writes() >= writes + 2);
      assertEquals(List.of(byHand, third), users.tokens("orders"));

      String visible =
          Serialization.asYaml(orders.get())
              + Serialization.asYaml(secret().get().getMetadata())
              + Serialization.asYaml(
                  cluster.client().v1().events().inNamespace(cluster.namespace()).list());
      assertFalse(visible.contains(FakeUsers.SECRET), visible);
    }
  }

  @Test
  void silentNodesAreNamedAndADeletionWaitsForItsRevocation() throws Exception {
    cluster.create(3);
    users.silenceOne(true);
    var orders = create("orders", READER);
    try (LiveOperator operator = cluster.startOperator()) {
      await(orders, "NodesSilent");
      assertEquals(List.of("kv-2"), orders.get().getStatus().silentNodes());
      users.silenceOne(false);
      await(orders, "Active");
      assertNull(orders.get().getStatus().silentNodes());

      cluster.deafen(true);
      orders.delete();
      await(orders, "NotRevoked");
      assertTrue(users.has("orders"));
      cluster.deafen(false);
      Eventually.that("the resource goes", () -> orders.get() == null, cluster::status);
      assertFalse(users.has("orders"));
    }
  }

  @Test
  void userOfAResourceThatWentUnseenIsRemoved() throws Exception {
    cluster.create(3, "storage: {size: 1Gi}", "access: {mode: Observe}");
    var orders = create("orders", READER);
    var other = create("other", READER);
    try (LiveOperator operator = cluster.startOperator()) {
      await(orders, "Active");
      await(other, "Active");
    }
    orders.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":{\"finalizers\":null}}");
    orders.delete();
    List<String> kept = users.tokens("other");
    try (LiveOperator operator = cluster.startOperator()) {
      Eventually.that("it is removed", () -> !users.has("orders"), cluster::status);
      assertEquals(kept, users.tokens("other"));
    }
  }

  @Test
  void noTokenIsMadeWhereItsSecretIsForeignOrForbidden() throws Exception {
    cluster.create(3);
    Secret foreign =
        cluster
            .client()
            .resource(
                new SecretBuilder()
                    .withNewMetadata()
                    .withName("kv-user-orders")
                    .endMetadata()
                    .withStringData(Map.of("token", "theirs"))
                    .build())
            .inNamespace(cluster.namespace())
            .create();
    var orders = create("orders", READER);
    try (LiveOperator operator = cluster.startOperator()) {
      await(orders, "NameTaken");
      assertEquals(foreign, secret().get());
      assertFalse(orders.get().hasFinalizer("kvorum.dev/revoke-tokens"));
      var rbac = cluster.client().rbac();
      rbac.roleBindings()
          .inNamespace(cluster.namespace())
          .withName("kvorum-operator-secrets")
          .delete();
      await(orders, "SecretForbidden");
      assertEquals(0, users.tokensMade());
      cluster.awaitDesiredState(); // a cluster without TLS needs no Secret
    }
  }

  @Test
  void rightsAreTakenAwayAlsoWhereTheSecretCannotBeKept() throws Exception {
    cluster.create(3);
    var orders = create("orders", READER);
    try (LiveOperator operator = cluster.startOperator()) {
      await(orders, "Active");
      secret()
          .patch(
              PatchContext.of(PatchType.JSON_MERGE),
              "{\"metadata\":{\"ownerReferences\":null,\"labels\":null}}");
      await(orders, "NameTaken");

      orders.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"grants\":[]}}");
      until(orders, "the grant is gone", () -> users.user("orders").path("grants").isEmpty());
    }
  }

  @Test
  void wrongSpecsAreRefused() {
    Map.of(
            "grants: [{keyspace: Default, may: [read]}]", "keyspace must be a keyspace's name",
            "grants: [{keyspace: default}]", "may: Required value",
            "name: a_b", "name must be of lower-case letters")
        .forEach(
            (spec, words) -> {
              var e = assertThrows(KubernetesClientException.class, () -> create("orders", spec));
              assertTrue(e.getMessage().contains(words), e::getMessage);
            });
  }

  private Resource<KVUser> create(String name, String more) {
    KVUser user =
        Serialization.unmarshal(
            """
            apiVersion: kvorum.dev/v1alpha1
            kind: KVUser
            metadata: {name: %s}
            spec: {cluster: kv, %s}
            """
                .formatted(name, more),
            KVUser.class);
    cluster.client().resource(user).inNamespace(cluster.namespace()).create();
    return cluster.client().resources(KVUser.class).inNamespace(cluster.namespace()).withName(name);
  }

  private String awaitOtherToken(Resource<KVUser> user, String former) {
    until(
        user,
        "another token",
        () -> {
          String id = user.get().getStatus().tokenId();
          return id != null && !id.equals(former);
        });
    String id = user.get().getStatus().tokenId();
    assertNotEquals(-1, data("token").indexOf(id));
    return id;
  }

  private void await(Resource<KVUser> user, String reason) {
    until(
        user,
        reason,
        () -> {
          var status = user.get().getStatus();
          return HasConditions.find(status, "Ready")
              .filter(ready -> ready.getReason().equals(reason))
              .isPresent();
        });
  }

  /** Changes the resource meanwhile, so that the operator doesn't wait for its next look. */
  private void until(Resource<KVUser> user, String what, BooleanSupplier holds) {
    Eventually.that(
        what,
        () -> {
          if (holds.getAsBoolean()) {
            return true;
          }
          String right = nudges.incrementAndGet() / 4 % 2 == 0 ? "view" : "operate";
          user.patch(
              PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"admin\":\"" + right + "\"}}");
          return false;
        },
        () -> Serialization.asYaml(user.get()));
  }

  private Resource<Secret> secret() {
    return cluster.client().secrets().inNamespace(cluster.namespace()).withName("kv-user-orders");
  }

  private String data(String key) {
    return new String(
        Base64.getDecoder().decode(secret().get().getData().get(key)), StandardCharsets.UTF_8);
  }
}
