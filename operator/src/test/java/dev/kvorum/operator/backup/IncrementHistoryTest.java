package dev.kvorum.operator.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.BackupStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IncrementHistoryTest {
  private static final Instant NOW = Instant.parse("2026-01-01T01:00:00Z");

  private Optional<BackupStatus.Increments> status = Optional.empty();

  @Test
  void aPointIsDueFromTheFirstRunThatHasMadeNone() {
    assertEquals(NOW.toString(), next(Optional.empty()).dueTime());
    assertNull(next(Optional.of(new CronJob())).dueTime());
    assertNull(next(startedAt("00:01"), ended("00:02", "{\"id\":\"a\"}")).dueTime());

    assertEquals(time("00:03"), next(startedAt("00:03")).dueTime());
    assertEquals(
        time("00:03"),
        next(startedAt("00:05"), ended("00:06", "{\"skipped\":\"busy\"}")).dueTime());
    assertEquals("a", status.orElseThrow().lastVerifiedId());

    assertEquals(
        time("00:09"), next(startedAt("00:09"), ended("00:08", "{\"id\":\"b\"}")).dueTime());
  }

  @Test
  void aRunThatHasWaitedForASlowOneIsDueFromItsStart() {
    BackupJobs.Run slow = ended("00:07", "{\"id\":\"a\"}");
    var hung = new BackupJobs.Run(slow.job(), new JobState.Running(Optional.empty(), Set.of()));

    assertEquals(time("00:07"), next(startedAt("00:05"), hung, slow).dueTime());
    assertEquals(time("00:07"), next(startedAt("00:05"), hung).dueTime());
    assertNull(next(startedAt("00:05"), ended("00:09", "{\"id\":\"b\"}")).dueTime());
  }

  @Test
  void aKeyspaceIsNamedWhenItIsWholeTwiceInARow() {
    next(startedAt("00:01"), ended("00:02", "{\"id\":\"a\",\"whole\":[\"orders\"]}"));

    assertEquals(
        List.of("orders"),
        history(
                startedAt("00:03"),
                ended("00:04", "{\"id\":\"b\",\"whole\":[\"carts\",\"orders\"]}"))
            .wholeAgain());
  }

  @Test
  void damageStaysInTheStatusUntilALaterRunFindsNone() {
    String damaged = "{\"id\":\"b\",\"damaged\":[\"a\"],\"warning\":\"from the future\"}";
    String clean = "{\"id\":\"c\",\"damaged\":[]}";
    BackupStatus seen =
        after(
            BackupStatus.enabledAt(time("00:00")), ended("00:01", clean), ended("00:03", damaged));
    seen = after(seen, ended("00:02", clean), ended("00:04", "{\"skipped\":\"busy\"}"));
    seen = after(seen, ended("00:05", "{}"), ended("00:06", "{\"id\":\"of an old image\"}"));
    assertEquals(List.of("a"), seen.damaged());
    assertEquals("from the future", seen.warning());

    seen = after(seen, ended("00:08", clean), ended("00:07", damaged));
    assertNull(seen.damaged());
    assertNull(seen.warning());
  }

  @Test
  void theCauseOfAFailureOutlivesThePodsOfItsJob() {
    String usedUp = "BackoffLimitExceeded: Job has reached the specified backoff limit";
    BackupStatus seen = BackupStatus.enabledAt(time("00:00"));
    seen = after(seen, failed("a", "no bucket"), failed("i", "no key"));
    seen = after(seen, failed("a", usedUp), failed("i", usedUp));
    assertEquals("Job a has failed: no bucket", seen.lastFailure());
    assertEquals("Job i has failed: no key", seen.increments().lastFailure());

    seen = after(seen, failed("b", usedUp), failed("i", "DeadlineExceeded: too long"));
    assertEquals("Job b has failed: " + usedUp, seen.lastFailure());
    assertEquals("Job i has failed: DeadlineExceeded: too long", seen.increments().lastFailure());
  }

  private static BackupJobs.Run failed(String name, String cause) {
    return new BackupJobs.Run(
        new JobBuilder()
            .withNewMetadata()
            .withName(name)
            .withCreationTimestamp(time("00:01"))
            .endMetadata()
            .build(),
        new JobState.Failed(cause, Set.of()));
  }

  private BackupStatus after(BackupStatus before, BackupJobs.Run backup, BackupJobs.Run increment) {
    status = Optional.ofNullable(before.increments());
    return new BackupHistory(
            before, Optional.empty(), new BackupJobs(List.of(backup), Optional.empty()))
        .status(14, Optional.of(history(Optional.empty(), increment)));
  }

  private BackupStatus.Increments next(Optional<CronJob> cronJob, BackupJobs.Run... runs) {
    status = Optional.of(history(cronJob, runs).status());
    return status.get();
  }

  private IncrementHistory history(Optional<CronJob> cronJob, BackupJobs.Run... runs) {
    return new IncrementHistory(
        status, cronJob, new BackupJobs(List.of(runs), Optional.empty()), NOW);
  }

  private static Optional<CronJob> startedAt(String minute) {
    return Optional.of(
        new CronJobBuilder()
            .withNewStatus()
            .withLastScheduleTime(time(minute))
            .endStatus()
            .build());
  }

  private static BackupJobs.Run ended(String minute, String result) {
    return new BackupJobs.Run(
        new JobBuilder()
            .withNewMetadata()
            .withCreationTimestamp(time(minute))
            .endMetadata()
            .build(),
        new JobState.Complete(
            Instant.parse(time(minute)), Serialization.unmarshal(result, JsonNode.class)));
  }

  private static String time(String minute) {
    return "2026-01-01T%s:00Z".formatted(minute);
  }
}
