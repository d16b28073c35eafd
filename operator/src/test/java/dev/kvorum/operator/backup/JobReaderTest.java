package dev.kvorum.operator.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.operator.model.JobPod;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.EventListBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodListBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The causes that only a real kubelet reports. */
@EnableKubernetesMockClient(https = false)
class JobReaderTest {

  private static final String FAILED =
      "{conditions: [{type: Failed, status: 'True', reason: DeadlineExceeded, message: too long}]}";

  KubernetesMockServer api;
  KubernetesClient client;

  @Test
  void podThatCannotBeCreatedOrMountedIsStuckByItsEvent() {
    warn("job", "FailedCreate", "exceeded quota");
    assertEquals(new JobState.Stuck("FailedCreate: exceeded quota"), state("{}"));
    warn("pod", "FailedMount", "secret not found");
    assertEquals(
        new JobState.Stuck("FailedMount: secret not found"), state("{}", "{phase: Pending}"));
  }

  @Test
  void podThatWasUnschedulableAtFirstIsStarting() {
    warn("pod", "FailedScheduling", "no machine");
    assertEquals(new JobState.Starting(), state("{}", "{phase: Pending}"));
  }

  @Test
  void adviceIsASentenceOfItsOwn() {
    for (String error : List.of("It was written.", "It was written")) {
      String message = "{\"error\":\"%s\",\"advice\":\"Replace it.\"}".formatted(error);
      assertEquals(
          new JobState.Failed("It was written. Replace it.", Set.of(8)),
          state(FAILED, ended("exitCode: 8, message: '%s'".formatted(message))));
    }
  }

  @Test
  void aMissedRunNamesTheJobThatStillRunsAndItsMachine() {
    assertEquals("Job first still runs on the machine node2", missedRun("True"));
    assertEquals(
        "Job first still runs on the machine node2, which doesn't answer", missedRun("False"));
  }

  private String missedRun(String podIsReady) {
    warn("cron", "JobAlreadyActive", "concurrency policy is Forbid");
    Pod pod =
        object(
            "pod",
            "{conditions: [{type: ContainersReady, status: 'True'}, {type: Ready, status: '%s'}]}\nspec: {nodeName: node2}"
                .formatted(podIsReady),
            Pod.class);
    answerPods(new PodListBuilder().addToItems(pod));
    CronJob cronJob = object("cron", "{active: [{name: first, uid: job}]}", CronJob.class);
    return new JobReader(client).missedRun(cronJob, JobPod.Purpose.BACKUP).orElseThrow();
  }

  @Test
  void failureWithoutJsonIsTheEndOfTheLog() {
    assertEquals(
        new JobState.Failed("Error with exit code 3: b | kv: 403 | check the key", Set.of(3)),
        state(
            FAILED,
            ended(
                "exitCode: 3, reason: Error, message: \"a\\nb\\nkv: 403\\n  check the key\\n\"")));
    assertEquals(
        new JobState.Running(Optional.of("OOMKilled with exit code 137"), Set.of(137)),
        state("{}", ended("exitCode: 137, reason: OOMKilled")));
  }

  @Test
  void failureWithoutAContainerIsThatOfThePodOrTheJob() {
    assertEquals(
        new JobState.Failed("low on memory", Set.of()),
        state(FAILED, "{phase: Failed, message: low on memory}"));
    assertEquals(new JobState.Failed("DeadlineExceeded: too long", Set.of()), state(FAILED));
  }

  @Test
  void aJobThatWaitsForAPodOnALostMachineHasItsResultAllTheSame() {
    String held =
        "{conditions: [{type: %s, status: 'True', reason: R, message: m, lastTransitionTime: '%s'}]}";
    Instant longAgo = Instant.parse("2020-01-01T00:00:00Z");

    assertEquals(
        new JobState.Complete(longAgo, MissingNode.getInstance()),
        state(held.formatted("SuccessCriteriaMet", longAgo)));
    assertEquals(
        new JobState.Failed("R: m", Set.of()), state(held.formatted("FailureTarget", longAgo)));
    assertTrue(
        JobReader.isHeld(object("job", held.formatted("FailureTarget", longAgo), Job.class)));
    assertFalse(
        JobReader.isHeld(
            object("job", held.formatted("SuccessCriteriaMet", Instant.now()), Job.class)));
    assertFalse(JobReader.isHeld(object("job", FAILED, Job.class)));
  }

  private static String ended(String members) {
    return "{phase: Failed, containerStatuses: [{state: {terminated: {%s}}}]}".formatted(members);
  }

  private void warn(String uid, String reason, String message) {
    Event event =
        new EventBuilder()
            .withType("Warning")
            .withReason(reason)
            .withMessage(message)
            .withLastTimestamp("2026-01-01T00:00:00Z")
            .build();
    api.expect()
        .withPath("/api/v1/namespaces/shop/events?fieldSelector=involvedObject.uid%3D" + uid)
        .andReturn(200, new EventListBuilder().withItems(event).build())
        .once();
  }

  private JobState state(String jobStatus, String... podStatuses) {
    PodListBuilder pods = new PodListBuilder();
    for (String status : podStatuses) {
      pods.addToItems(object("pod", status, Pod.class));
    }
    answerPods(pods);
    return new JobReader(client).state(object("job", jobStatus, Job.class));
  }

  private void answerPods(PodListBuilder pods) {
    api.expect()
        .withPath(
            "/api/v1/namespaces/shop/pods?labelSelector=batch.kubernetes.io%2Fcontroller-uid%3Djob")
        .andReturn(200, pods.build())
        .once();
  }

  private static <T> T object(String uid, String status, Class<T> kind) {
    return Serialization.unmarshal(
        "metadata: {namespace: shop, uid: %s}\nstatus: %s".formatted(uid, status), kind);
  }
}
