package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.cli.admin.AdminAnswer;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.meta.RestoreRecordCommand;
import dev.kvorum.kvnode.text.TimeText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Tells meta what one run of a recorded restore does. */
final class RestoreRecorder {

  private static final long PROGRESS_NANOS = Duration.ofSeconds(5).toNanos();

  private final BackupClient admin;
  private final AdminBodies.Run run;
  private long reportedNanos = System.nanoTime();

  RestoreRecorder(BackupClient admin, String name, String backup) {
    this.admin = admin;
    run = new AdminBodies.Run(name, backup, UUID.randomUUID().toString());
  }

  AdminBodies.Run run() {
    return run;
  }

  /** The record, if earlier runs have left nothing to do. */
  Optional<RestoreInfo> completed() {
    return find().filter(record -> record.phase().equals("completed"));
  }

  private Optional<RestoreInfo> find() {
    return admin.read(AdminRoutes.RESTORES.of()).find(run.name(), run.backup());
  }

  /**
   * A time may mean another point in a later run, whose keyspaces would not fit those of the first.
   */
  void checkSamePoint(List<RestorePlan> plans) {
    find()
        .filter(
            record -> record.keyspaces().stream().anyMatch(each -> each.phase().equals("restored")))
        .filter(record -> record.backupAtMillis() != newestMillis(plans))
        .ifPresent(
            record -> {
              throw new CommandFailedException(
                  ExitCode.REFUSED,
                  "an earlier run has restored keyspaces as of %s, and the time now means another point"
                      .formatted(TimeText.date(record.backupAtMillis())),
                  "Restore the others by the id of a point, under another name.");
            });
  }

  private static long newestMillis(Collection<RestorePlan> plans) {
    return plans.stream().mapToLong(RestorePlan::atMillis).max().orElse(0);
  }

  /** A completed record takes no more keyspaces, so success would be claimed for a missing one. */
  static void checkHas(RestoreInfo record, Collection<String> keyspaces) {
    List<String> missing = new ArrayList<>(keyspaces);
    record.keyspaces().forEach(each -> missing.remove(each.name()));
    if (!missing.isEmpty()) {
      throw new CommandFailedException(
          ExitCode.REFUSED,
          "nothing was changed: restore %s of backup %s was completed without keyspace %s"
              .formatted(record.name(), record.backup(), String.join(", ", missing)),
          "Give this restore another name.");
    }
  }

  /**
   * Takes over from earlier runs, and deletes their partial keyspace.
   *
   * @param plans by the name of the new keyspace
   * @return the names that are left to restore
   */
  List<String> start(Map<String, RestorePlan> plans, Optional<UUID> cluster)
      throws CallFailedException {
    var start =
        new AdminBodies.RunStart(
            run,
            cluster.map(UUID::toString),
            newestMillis(plans.values()),
            plans.entrySet().stream()
                .map(plan -> new AdminBodies.RowCount(plan.getKey(), plan.getValue().rows()))
                .toList());
    RestoreInfo record =
        AdminAnswer.read(admin.repeat(AdminRoutes.START_RUN.with(start)), RestoreInfo.class)
            .value();
    checkHas(record, plans.keySet()); // another run may have completed it just now
    return record.keyspaces().stream()
        .filter(keyspace -> !keyspace.phase().equals("restored"))
        .map(RestoreInfo.KeyspaceProgress::name)
        .toList();
  }

  /** Reports now and then: each report changes the map of all nodes. */
  void loaded(String keyspace, long rows) {
    if (System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
      admin.repeatOrFail(
          AdminRoutes.REPORT_PROGRESS.with(new AdminBodies.RunProgress(run, keyspace, rows)));
      reportedNanos = System.nanoTime();
    }
  }

  void failed(String why, PrintStream err) {
    String text =
        why.substring(0, Math.min(why.length(), RestoreRecordCommand.Fail.CHARACTERS_MAX));
    try {
      admin.once(AdminRoutes.REPORT_FAILURE.with(new AdminBodies.RunFailure(run, text)));
    } catch (CallFailedException failed) {
      err.println("the failure was not recorded: " + BackupFailures.describe(failed));
    }
  }
}
