package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVUser;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A user's Secret says how to reach its cluster, and comes back from a backup with its token. */
@ExtendWith(K3s.class)
class UserSecretLiveTest {

  private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

  private LiveCluster cluster;
  private FakeUsers users;

  @BeforeEach
  void begin(LiveCluster given) {
    cluster = given;
    users = cluster.nodes().users();
    cluster.create(3);
  }

  @Test
  void restoredSecretKeepsItsTokenUnlessThatWasReplaced() throws Exception {
    Secret backup;
    try (LiveOperator operator = cluster.startOperator()) {
      createUser();
      backup = secret().get();
    }
    List<String> first = users.tokens("orders");

    loseUser();
    try (LiveOperator operator = cluster.startOperator()) {
      restore(backup);
      assertEquals(backup.getData(), secret().get().getData(), "the nodes still have the token");

      deleteUser();
      restore(backup);
      assertEquals(backup.getData(), secret().get().getData(), "the nodes have no such user");
      assertEquals(first, users.tokens("orders"));

      secret().delete();
      Eventually.that("a new token", () -> secret().get() != null, cluster::status);
    }
    loseUser();
    try (LiveOperator operator = cluster.startOperator()) {
      restore(backup);
      assertFalse(users.tokens("orders").contains(first.getFirst()), "it was replaced");
      assertEquals(users.tokens("orders"), List.of(data().get("token").split("_")[1]));
    }
  }

  @Test
  void nodesThatTakeNoGivenTokenIssueAnother() throws Exception {
    try (LiveOperator operator = cluster.startOperator()) {
      createUser();
      Secret backup = secret().get();
      deleteUser();
      users.refuseGivenTokens();

      restore(backup);

      assertNotEquals(backup.getData().get("token"), secret().get().getData().get("token"));
      assertEquals(1, users.tokens("orders").size());
    }
  }

  @Test
  void secretWithAnotherOwnerOrOfAnotherClusterIsNotAdopted() throws Exception {
    try (LiveOperator operator = cluster.startOperator()) {
      createUser();
      Secret backup = secret().get();
      Eventually.that("the cluster has a record", () -> cluster.record() != null, cluster::status);
      Secret owned = withoutIds(backup);
      owned.addOwnerReference(cluster.record());
      Secret ofOther = withoutIds(backup);
      ofOther.getMetadata().getLabels().put("app.kubernetes.io/instance", "other");
      deleteUser();

      for (Secret foreign : List.of(owned, ofOther)) {
        Secret created = cluster.client().resource(foreign).create();
        applyUser();
        awaitReason("NameTaken");
        assertEquals(created, secret().get());
        assertFalse(users.has("orders"));
        secret().delete();
        deleteUser();
      }
    }
  }

  @Test
  void secretOfTheLastReleaseKeepsItsTokenAndFollowsTlsAndTheCa() throws Exception {
    try (LiveOperator operator = cluster.startOperator()) {
      createUser();
      Map<String, String> plain = data();
      String domain = "." + cluster.namespace() + ".svc";
      assertEquals("http://kv" + domain + ":8080", plain.get("KVORUM_ENDPOINTS"));
      assertEquals(plain.get("token"), plain.get("KVORUM_TOKEN"));

      secret().patch(MERGE, "{\"data\":{\"KVORUM_ENDPOINTS\":null,\"KVORUM_TOKEN\":null}}");
      Eventually.that("the keys are added", () -> data().equals(plain), this::data);

      // The fake nodes have no TLS.
      cluster.patchSpec("{\"hibernate\":true,\"tls\":{\"nodes\":\"Preferred\"}}");
      awaitCas(1);
      assertEquals("https://kv" + domain + ":8443", data().get("KVORUM_ENDPOINTS"));
      assertEquals("https://kv-peers" + domain + ":9443", data().get("KVORUM_ADMIN"));
      assertEquals("kv-peers" + domain, data().get("KVORUM_TLS_NAME"));
      cluster.client().secrets().inNamespace(cluster.namespace()).withName("kv-ca").delete();
      awaitCas(2);

      cluster.patchSpec("{\"tls\":null}");
      Eventually.that("the keys of TLS are gone", () -> data().equals(plain), this::data);
    }
  }

  private void awaitCas(int count) {
    Eventually.that(
        count + " CAs",
        () -> data().getOrDefault("KVORUM_CA_PEM", "").split("BEGIN").length == count + 1,
        this::data);
    var trust = cluster.client().configMaps().inNamespace(cluster.namespace()).withName("kv-trust");
    assertEquals(trust.get().getData().get("ca.crt"), data().get("ca.crt"));
  }

  private void restore(Secret backup) {
    cluster.client().resource(withoutIds(backup)).create();
    createUser();
    assertTrue(secret().get().hasOwnerReferenceFor(user().get()));
  }

  private static Secret withoutIds(Secret secret) {
    return secret
        .edit()
        .editMetadata()
        .withUid(null)
        .withResourceVersion(null)
        .withOwnerReferences()
        .withManagedFields()
        .endMetadata()
        .build();
  }

  private void createUser() {
    applyUser();
    awaitReason("Active");
  }

  private void applyUser() {
    String yaml = "metadata: {name: orders}\nspec: {cluster: kv}";
    KVUser user = Serialization.unmarshal(yaml, KVUser.class);
    cluster.client().resource(user).inNamespace(cluster.namespace()).create();
  }

  /** Deletes it unseen by the nodes, as when all Kubernetes objects are lost. */
  private void loseUser() {
    user().patch(MERGE, "{\"metadata\":{\"finalizers\":null}}");
    deleteUser();
  }

  private void deleteUser() {
    user().delete();
    Eventually.that("the user goes", () -> user().get() == null, cluster::status);
    secret().delete(); // without waiting for the garbage collector
  }

  private void awaitReason(String reason) {
    Eventually.that(
        reason,
        () ->
            HasConditions.find(user().get().getStatus(), "Ready")
                .filter(ready -> ready.getReason().equals(reason))
                .isPresent(),
        () -> Serialization.asYaml(user().get()));
  }

  private Resource<KVUser> user() {
    return cluster
        .client()
        .resources(KVUser.class)
        .inNamespace(cluster.namespace())
        .withName("orders");
  }

  private Resource<Secret> secret() {
    return cluster.client().secrets().inNamespace(cluster.namespace()).withName("kv-user-orders");
  }

  private Map<String, String> data() {
    Map<String, String> data = new TreeMap<>(secret().get().getData());
    data.replaceAll(
        (_, text) -> new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8));
    return data;
  }
}
