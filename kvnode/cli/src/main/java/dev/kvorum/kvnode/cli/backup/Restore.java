package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminBodies.Conditions;
import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.AdminBodies.RestoreTarget;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.KeyspaceList;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.cli.admin.AdminAnswer;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.cli.shell.StopAtSignal;
import dev.kvorum.kvnode.text.TimeText;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Restores one keyspace: makes a new one, loads its rows, compares the sum of its shards with that
 * of the backup, and only then opens it. After a failure it deletes the new keyspace.
 *
 * @param recorder of a recorded restore
 * @param whenLoaded runs when all rows are checked, before the keyspace is opened
 */
record Restore(
    BackupClient admin, Optional<RestoreRecorder> recorder, Runnable whenLoaded, PrintStream err) {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int SUM_ATTEMPTS = 10;
  private static final Duration SUM_PAUSE = Duration.ofSeconds(3);
  private static final Duration PHASE_MAX = Duration.ofMinutes(2);

  /**
   * @param replaced the id of the keyspace whose data it replaces
   * @param conditions that meta checks
   * @param acceptsFuture whether the user has said that the backup was made under a wrong date
   */
  record Destination(
      String name,
      KeyspaceSettings settings,
      Optional<String> replaced,
      Optional<Conditions> conditions,
      boolean acceptsFuture) {
    RestoreTarget body(RestorePlan plan) {
      // Leaderless writes take their versions from the key and the clock.
      long highestVersion = plan.keyspace().isLeaderless() ? 0 : plan.highestVersion();
      return new RestoreTarget(
          name,
          replaced.isPresent() && conditions.isEmpty(),
          acceptsFuture && isFromTheFuture(plan)
              ? Instant.now().minus(Catalog.CLOCK_SKEW_MAX).toEpochMilli()
              : plan.atMillis(),
          highestVersion,
          settings,
          conditions);
    }
  }

  /**
   * @param replaced the id of the keyspace that had the name, and is kept
   */
  record Result(RestorePlan plan, String name, String id, long rows, Optional<String> replaced) {}

  Result run(RestorePlan plan, Destination destination) throws IOException, DamagedBackupException {
    if (destination.acceptsFuture() && isFromTheFuture(plan)) {
      err.println(
          "the backup is dated %s, in the future: each TTL becomes longer by the time from now until that date"
              .formatted(TimeText.date(plan.atMillis())));
    }
    if (destination.replaced().isPresent()) {
      err.println(
          "stop the writers of keyspace %s: it acknowledges writes until it is replaced, and the new keyspace won't have them"
              .formatted(destination.name()));
      err.println(
          "locks that are held in keyspace %s are lost when it is replaced: a second command can take one while the first still runs"
              .formatted(destination.name()));
    }
    String id = begin(destination.body(plan));
    RowChecksum loaded;
    try (var _ = new StopAtSignal(() -> cancel(id))) {
      loaded = load(plan, id, awaitPhase(id, "restoring").shards());
      checkSum(plan, id, loaded);
      whenLoaded.run();
    } catch (IOException | DamagedBackupException e) {
      cancel(id);
      throw e;
    } catch (CommandFailedException e) {
      cancel(id);
      throw e.exitCode() == ExitCode.NOT_FOUND && recorder.isPresent()
          ? BackupFailures.failed(
              "the new keyspace is gone", "It was dropped, or a later run has taken over.")
          : e;
    }
    err.println("opening it");
    if (destination.conditions().isPresent()) {
      finishGuarded(id);
    } else {
      finish(id);
    }
    return new Result(plan, destination.name(), id, loaded.rows(), destination.replaced());
  }

  /** Nothing tells a restore that runs from one that was killed. */
  static void refuseSecondRestore(KeyspaceList keyspaces, String name) {
    for (KeyspaceInfo keyspace : keyspaces.keyspaces()) {
      if (keyspace.phase().equals("restoring") && keyspace.name().matches(name + "(\\+\\d+)?")) {
        throw BackupFailures.failed(
            "another restore of keyspace %s is running, or was killed".formatted(name),
            "If it was killed, delete its rows: kv keyspaces drop %s --yes"
                .formatted(keyspace.id()));
      }
    }
  }

  private String begin(RestoreTarget target) {
    KeyspaceInfo made;
    try {
      made =
          AdminAnswer.read(admin.once(AdminRoutes.BEGIN_RESTORE.with(target)), KeyspaceInfo.class)
              .value();
    } catch (CallFailedException failed) {
      CommandFailedException failure = BackupFailures.of(failed);
      throw failed.isOutcomeUnknown() ? mayHaveBegun(failure.getMessage()) : failure;
    }
    err.println("loading keyspace " + made.name());
    return made.id();
  }

  private static CommandFailedException mayHaveBegun(String why) {
    return BackupFailures.failed(
        "no row was restored, but an empty keyspace may have been made: " + why,
        "Restore again. If there is such a keyspace, that says how to delete it.");
  }

  private RowChecksum load(RestorePlan plan, String id, int shards)
      throws IOException, DamagedBackupException {
    try (var sender = new RowSender(admin, id, shards, plan.progress())) {
      read(
          plan,
          "loaded",
          err,
          rows -> {
            sender.add(rows);
            recorder.ifPresent(record -> record.loaded(id, sender.committedRows()));
          });
      return sender.finish();
    }
  }

  static void read(RestorePlan plan, String step, PrintStream err, BackupReader.RowSink sink)
      throws IOException, DamagedBackupException {
    RowProgress progress = new RowProgress(err, step).withBytes(plan.progress());
    plan.read(
        rows -> {
          sink.accept(rows);
          progress.add(rows.size());
        });
  }

  private void checkSum(RestorePlan plan, String id, RowChecksum loaded) throws IOException {
    err.println("comparing the sum of its shards with that of the backup");
    RowChecksum found = sum(plan, id);
    if (!found.equals(loaded)) {
      throw BackupFailures.failed(
          "the new keyspace has %s, and the backup %s".formatted(found, loaded),
          "Keep the backup, and try again.");
    }
  }

  /** A node that restarts loses its views. That must not cost the rows that are loaded. */
  private RowChecksum sum(RestorePlan plan, String id) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try (ClusterCut cut = ClusterCut.make(admin, List.of(id), Optional.of(Long.MAX_VALUE), err)) {
        return cut.sum(new RowProgress(err, "compared").withBytes(plan.progress()));
      } catch (CommandFailedException e) {
        if (attempt == SUM_ATTEMPTS || e.exitCode() == ExitCode.NOT_FOUND) {
          throw e;
        }
        err.println("comparing again: " + e.getMessage());
        LockSupport.parkNanos(SUM_PAUSE.toNanos());
      }
    }
  }

  /** The keyspace stays after any failure: an earlier try of the request may still open it. */
  private void finish(String id) {
    try {
      admin.repeatOrFail(AdminRoutes.FINISH_RESTORE.of(id));
      awaitPhase(id, "active");
    } catch (CommandFailedException e) {
      throw mayNotBeOpen(
          id,
          e,
          "; if that is still 'restoring', open it by POST %s,\nor delete it by 'kv keyspaces drop %s --yes'."
              .formatted(AdminRoutes.FINISH_RESTORE.of(id).http().target(), id));
    }
  }

  /**
   * Meta may refuse or cancel the swap. The outcome of a failure is certain once the keyspace is
   * deleted, as one that is opened or awaits its name can't be.
   */
  private void finishGuarded(String id) {
    AdminRequest<KeyspaceInfo> plain = AdminRoutes.FINISH_RESTORE.of(id);
    AdminRequest<KeyspaceInfo> request =
        recorder.map(record -> plain.withParameter("run", record.run().id())).orElse(plain);
    try {
      await("active", () -> Optional.of(admin.read(request)), _ -> "doesn't serve yet");
    } catch (CommandFailedException e) {
      throw cancel(id)
          ? BackupFailures.failed("the new keyspace was not opened: " + e.getMessage(), e.advice())
          : mayNotBeOpen(id, e, ".");
    }
  }

  private static CommandFailedException mayNotBeOpen(
      String id, CommandFailedException cause, String adviceEnd) {
    return new CommandFailedException(
        ExitCode.UNKNOWN,
        "the keyspace with id %s has all rows, and may not be open yet: %s"
            .formatted(id, cause.getMessage()),
        cause.advice() + "\n'kv keyspaces list' shows its phase" + adviceEnd);
  }

  /** Returns whether the keyspace is gone. */
  private boolean cancel(String id) {
    try {
      admin.once(AdminRoutes.CANCEL_RESTORE.of(id));
      return true;
    } catch (CallFailedException failed) {
      if (!failed.is("keyspace-not-found")) {
        err.println(
            "the unfinished keyspace with id %s stays until it is dropped: %s"
                .formatted(id, BackupFailures.of(failed).getMessage()));
      }
      return failed.is("keyspace-not-found");
    }
  }

  /** The node that answers may not have heard of the keyspace yet. */
  private KeyspaceInfo awaitPhase(String id, String wanted) {
    return await(
        wanted,
        () -> keyspaces().withId(id),
        now -> now.map(each -> "is still " + each.phase()).orElse("is gone"));
  }

  /**
   * @param failure ends the message if the phase doesn't come
   */
  private KeyspaceInfo await(
      String phase,
      Supplier<Optional<KeyspaceInfo>> read,
      Function<Optional<KeyspaceInfo>, String> failure) {
    return new ProgressPoller(err, POLL_INTERVAL)
        .until(
            poller -> {
              Optional<KeyspaceInfo> now = read.get();
              Optional<KeyspaceInfo> reached =
                  now.filter(keyspace -> keyspace.phase().equals(phase));
              if (reached.isEmpty() && poller.hasWaited(PHASE_MAX)) {
                throw BackupFailures.failed(
                    "the new keyspace " + failure.apply(now),
                    "'kv status' shows what the cluster waits for.");
              }
              return reached;
            });
  }

  KeyspaceList keyspaces() {
    return admin.read(AdminRoutes.KEYSPACES.of());
  }

  /**
   * A node refuses a backup from its future, because its own clock may be behind. This machine may
   * share that clock, so only the user can say that the backup's date is the wrong one. The node
   * then compares its clock with this machine's instead.
   */
  private static boolean isFromTheFuture(RestorePlan plan) {
    return plan.atMillis() > Instant.now().plus(Catalog.CLOCK_SKEW_MAX).toEpochMilli();
  }
}
