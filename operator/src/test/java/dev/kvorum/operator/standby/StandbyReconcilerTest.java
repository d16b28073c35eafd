package dev.kvorum.operator.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.api.KVStandbyStatus;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.live.MockedCluster;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnableKubernetesMockClient(https = false, crud = true)
class StandbyReconcilerTest {
  private static final String NAME = "orders";
  private static final String SPEC = "keyspace: orders, source: {cluster: a}, serviceName: shop";
  private static final String SWITCH = "action: {type: Switch, id: 7}";
  private static final String FORCE = "action: {type: ForcePromote, id: 7}";

  KubernetesMockServer api;
  KubernetesClient client;
  @AutoClose private MockedCluster<KVStandbyStatus, KVStandby> cluster;
  private KVCluster source;

  @BeforeEach
  void start() throws IOException {
    cluster =
        new MockedCluster<>(
            api, client, KVStandby.class, admin -> new StandbyReconciler(client, admin, "test"));
    source = Samples.cluster("");
    source.getMetadata().setName("a");
    source = client.resource(source).create();
  }

  @Test
  void aStandbyIsReadyWhenItFollowsAndItsCopierRuns() throws Exception {
    assertEquals("Waiting False CopierStarting", readiness(apply("")));
    cluster.standbys().set(7, "following");
    assertEquals("Stalled False CopierStarting", readiness(apply("")));

    copierRuns();
    JsonNode status = apply("");

    assertEquals("Following True Following", readiness(status));
    assertEquals("7", status.path("id").asText());
    assertEquals(3, status.path("lagSeconds").asInt());
    assertEquals("a", selectedCluster());
  }

  @ParameterizedTest
  @CsvSource({"copying, Copying", "stalled, Stalled", "stopped, Stopped", "later, Unknown"})
  void noOtherPhaseIsReady(String shown, String phase) throws Exception {
    follow();
    cluster.standbys().set(7, shown);
    assertEquals(phase + " False " + phase, readiness(apply("")));
  }

  @Test
  void aClusterThatDoesNotAnswerIsReportedOnceAndKeepsTheTimeOfItsData() throws Exception {
    String time = follow().path("dataTime").asText();
    cluster.intercept(502);
    apply("");
    JsonNode status = apply("");

    assertEquals("Unknown False ClusterNotReady", readiness(status));
    assertEquals(time, status.path("dataTime").asText());
    assertFalse(status.hasNonNull("lagSeconds"));
    assertEquals(1, cluster.events("ClusterNotReady").size());
    assertTrue(cluster.events("ClusterNotReady").getFirst().startsWith("Warning"));
  }

  /** A Job counts its pod as ready only a moment after the pod runs. */
  @Test
  void aPodThatIsNotReadyYetIsNoFailure() throws Exception {
    apply("");
    playKubernetes("ready: 0", "phase: Running");
    assertEquals("Waiting False CopierStarting", readiness(apply("")));
  }

  @Test
  void aCopierThatWasRefusedStaysEndedUntilTheSpecChanges() throws Exception {
    apply("");
    copierFails(8);
    apply("");
    JsonNode status = apply("");
    assertEquals("Stopped False CopierFailed", readiness(status));
    assertEquals("the cause", status.at("/conditions/1/message").asText());

    apply("replaceKeyspace: 3");
    apply("replaceKeyspace: 3");
    assertTrue(arguments().contains("--replace-keyspace=3"), arguments()::toString);
  }

  @Test
  void aCopierThatMaySucceedGetsANewJobAndItsCauseStays() throws Exception {
    apply("");
    String first = job().getMetadata().getUid();
    copierFails(3);
    apply("");

    assertEquals("Waiting False CopierRetrying", readiness(apply("")));
    assertNotEquals(first, job().getMetadata().getUid());
    assertEquals(List.of("Warning: the cause"), cluster.events("CopierRetrying"));
  }

  @Test
  void aSwitchMovesTheServiceOnlyAfterThePromotion() throws Exception {
    follow();
    apply(SWITCH);
    assertEquals("Switching False Switching", readiness(apply(SWITCH)));
    assertEquals("a", selectedCluster());

    cluster.standbys().set(7, "switched");
    assertEquals("Promoted True Switched", readiness(apply(SWITCH)));
    assertEquals("kv", selectedCluster());
    apply(SWITCH);
    assertEquals(List.of(), jobs());
    assertEquals(List.of("POST /admin/standbys/7/switch"), cluster.changes());
  }

  @Test
  void aFailedSwitchIsRepeatedOnlyForAnotherAttempt() throws Exception {
    follow();
    apply(SWITCH);
    cluster.standbys().failSwitch(7, "too slow");
    cluster.delete(NAME);
    assertEquals("SwitchFailed", refusal(apply(SWITCH)));
    assertEquals(1, cluster.changes().size());

    client.resources(Job.class).inNamespace("shop").delete();
    apply(SWITCH);
    copierRuns();
    apply("action: {type: Switch, id: 7, attempts: 2}");
    assertEquals(2, cluster.changes().size());
    assertEquals("after=1", cluster.lastQuery());
  }

  @Test
  void aSwitchWaitsForItsCopier() throws Exception {
    cluster.standbys().set(7, "following");
    assertEquals("SwitchWaits", refusal(apply(SWITCH)));
    assertEquals(List.of(), cluster.changes());
  }

  @ParameterizedTest
  @CsvSource({"Switch, 6", "ForcePromote, 6", "CopyAgain, 8"})
  void anActionForAnotherStandbyDoesNothing(String type, int id) throws Exception {
    follow();
    String job = job().getMetadata().getUid();

    assertEquals("UnknownId", refusal(apply("action: {type: %s, id: %d}".formatted(type, id))));
    assertEquals(List.of(), cluster.changes());
    assertEquals(job, job().getMetadata().getUid());
  }

  @Test
  void aForcedPromotionNeedsNoSourceButACompleteCopy() throws Exception {
    follow();
    client.resource(source).delete();
    assertEquals("Stalled False SourceMissing", readiness(apply("")));
    cluster.standbys().set(7, "copying");
    assertEquals("ActionLapsed", refusal(apply(FORCE)));
    cluster.standbys().set(7, "stalled");
    assertEquals("ActionLapsed", refusal(apply(FORCE)));
    assertEquals(List.of(), cluster.changes());
    apply("");
    apply(FORCE);
    assertEquals("force=true", cluster.lastQuery());
    assertEquals("Promoted True Forced", readiness(apply(FORCE)));
    assertEquals("kv", selectedCluster());
  }

  @ParameterizedTest
  @CsvSource({"Switch", "ForcePromote"})
  void anOldManifestDoesNothingInANewClusterThatGivesOutTheSameId(String type) throws Exception {
    String action = "action: {type: %s, id: 7}".formatted(type);
    apply(action);
    copierRuns();
    cluster.standbys().set(7, "following");
    apply(action);
    assertEquals("ActionLapsed", refusal(apply(action)));
    assertEquals(List.of(), cluster.changes());
  }

  @Test
  void aNewResourceThatForcesThePromotionMovesTheService() throws Exception {
    cluster.standbys().set(7, "stalled");
    assertEquals("7", apply(FORCE).path("id").asText());
    assertEquals(List.of(), cluster.changes());
    client.resources(Job.class).inNamespace("shop").delete();
    apply(FORCE);
    assertEquals(List.of(), jobs());
    assertEquals("Promoted True Forced", readiness(apply(FORCE)));
    assertEquals("kv", selectedCluster());
  }

  @Test
  void theServiceOfOtherClustersWithTheSameKeyspaceIsLeftAlone() throws Exception {
    follow();
    service()
        .edit(
            found ->
                found.edit().editSpec().withSelector(ObjectNames.selector("x")).endSpec().build());
    apply(FORCE);
    assertEquals("ServiceNameTaken", refusal(apply(FORCE)));
    assertEquals("x", selectedCluster());
  }

  @Test
  void aSecondCopyKeepsItsCopierWhenTheActionChanges() throws Exception {
    follow();
    cluster.standbys().set(7, "stopped");
    apply("action: {type: CopyAgain, id: 7}");
    apply("action: {type: CopyAgain, id: 7}");
    assertTrue(arguments().contains("--again=7"), arguments()::toString);
    String job = job().getMetadata().getUid();
    cluster.standbys().set(9, "following");
    copierRuns();

    JsonNode status = apply("");

    assertEquals("9 [\"7\"]", status.path("id").asText() + " " + status.path("olderIds"));
    assertEquals(job, job().getMetadata().getUid());
  }

  @Test
  void anOldResourceNeverTakesTheServiceBack() throws Exception {
    follow();
    apply(FORCE);
    apply(FORCE);
    Service moved = service().get();
    moved.getSpec().setSelector(ObjectNames.selector("a"));
    client.resource(moved).update();

    apply(FORCE);
    assertTrue(cluster.delete(NAME));
    assertEquals("Promoted True Forced", readiness(apply(FORCE)));

    assertEquals("a", selectedCluster());
    assertEquals(
        List.of("kv", "a"),
        service().get().getMetadata().getOwnerReferences().stream()
            .map(owner -> owner.getName())
            .distinct()
            .toList());
    assertEquals(List.of("POST /admin/standbys/7/promote"), cluster.changes());
  }

  @Test
  void aRunningCopierGetsItsDeletedUserAgain() throws Exception {
    follow();
    source.setSpec(Samples.cluster("tls: {nodes: Required}, access: {mode: Enforced}").getSpec());
    client.resource(source).update();
    apply("");
    assertEquals(1, client.resources(KVUser.class).inNamespace("shop").list().getItems().size());
  }

  @Test
  void aKeyspaceFromAnEarlierPromotionDoesNotEndANewResource() throws Exception {
    cluster.standbys().set(5, "forced");
    assertEquals("Waiting False CopierStarting", readiness(apply("replaceKeyspace: 5")));
  }

  @Test
  void theServiceOfAnApplicationIsLeftAloneAndHoldsUpTheSwitch() throws Exception {
    client
        .resource(
            Serialization.unmarshal(
                "metadata: {name: shop, namespace: shop}\nspec: {selector: {kvorum.dev/cluster: x}}",
                Service.class))
        .create();
    assertEquals("ServiceNameTaken", refusal(follow()));
    assertEquals("SwitchWaits", refusal(apply(SWITCH)));

    apply(FORCE);
    assertEquals("ServiceNameTaken", refusal(apply(FORCE)));
    assertEquals("x", selectedCluster());
  }

  @Test
  void aSecondResourceOfTheKeyspaceGetsNoCopier() throws Exception {
    follow();
    assertEquals("NameTaken", refusal(cluster.apply("second", SPEC)));
    assertEquals(1, jobs().size());
  }

  @Test
  void theKeyspaceDefaultKeepsTheEngineOfItsCluster() throws Exception {
    String spec = "keyspace: default, source: {cluster: kv}, engine: lmdb";
    assertEquals("EngineDiffers", refusal(cluster.apply(NAME, spec)));
    assertEquals(List.of(), jobs());
  }

  @Test
  void theCopierWaitsForAKeyspaceThatIsAboutToBeMade() throws Exception {
    client
        .resource(
            Serialization.unmarshal(
                "metadata: {name: orders, namespace: shop}\nspec: {cluster: kv}", KVKeyspace.class))
        .create();
    assertEquals("Waiting False KeyspaceNotReady", readiness(apply("")));

    cluster.ask("PUT", "/admin/keyspaces/orders", "{}");
    assertEquals("Waiting False CopierStarting", readiness(apply("")));
  }

  private JsonNode follow() throws Exception {
    apply("");
    copierRuns();
    cluster.standbys().set(7, "following");
    return apply("");
  }

  private JsonNode apply(String more) throws Exception {
    return cluster.apply(NAME, SPEC + ", " + more);
  }

  private static String readiness(JsonNode status) {
    JsonNode ready = status.at("/conditions/1");
    return String.join(
        " ",
        status.path("phase").asText(),
        ready.path("status").asText(),
        ready.path("reason").asText());
  }

  private static String refusal(JsonNode status) {
    assertEquals("False", status.at("/conditions/0/status").asText());
    return status.at("/conditions/0/reason").asText();
  }

  private void copierRuns() {
    playKubernetes("ready: 1", "phase: Running");
  }

  private void copierFails(int exitCode) {
    playKubernetes(
        "conditions: [{type: Failed, status: 'True'}]",
        "phase: Failed, containerStatuses: [{state: {terminated: {exitCode: %d, message: '{\"error\":\"the cause\"}'}}}]"
            .formatted(exitCode));
  }

  private void playKubernetes(String jobStatus, String podStatus) {
    Job job = job();
    job.setStatus(Serialization.unmarshal(jobStatus, JobStatus.class));
    client.resource(job).update();
    String pod =
        """
        metadata: {name: copier-%1$s, namespace: shop, labels: {batch.kubernetes.io/controller-uid: %1$s}}
        status: {%2$s}
        """;
    client
        .resource(
            Serialization.unmarshal(
                pod.formatted(job.getMetadata().getUid(), podStatus), Pod.class))
        .create();
  }

  private List<Job> jobs() {
    return client.resources(Job.class).inNamespace("shop").list().getItems();
  }

  private Job job() {
    assertEquals(1, jobs().size());
    return jobs().getFirst();
  }

  private List<String> arguments() {
    return job().getSpec().getTemplate().getSpec().getContainers().getFirst().getArgs();
  }

  private Resource<Service> service() {
    return client.services().inNamespace("shop").withName("shop");
  }

  private String selectedCluster() {
    return service().get().getSpec().getSelector().get(ObjectNames.CLUSTER_LABEL);
  }
}
