package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminBodies.Conditions;
import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.AdminBodies.RestoreTarget;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.KeyspaceList;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.cli.admin.AdminAnswer;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.cli.shell.StopAtSignal;
import dev.kvorum.kvnode.text.TimeText;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Restores one keyspace: makes a new one, loads its rows, compares the sum of its shards with that
 * of its source, and only then opens it. After a failure it deletes the new keyspace.
 *
 * @param recorder of a recorded restore
 * @param whenLoaded gets the id of the keyspace when all rows are checked, before it is opened
 */
record Restore(
    BackupClient admin,
    Optional<RestoreRecorder> recorder,
    Consumer<String> whenLoaded,
    PrintStream err) {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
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
    RestoreTarget body(RestoreSource plan) {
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
          conditions,
          Optional.of(true).filter(_ -> plan.isLive()));
    }
  }

  /**
   * @param replaced the id of the keyspace that had the name, and is kept
   */
  record Result<S extends RestoreSource>(
      S plan, String name, String id, long rows, Optional<String> replaced) {}

  <S extends RestoreSource> Result<S> run(S plan, Destination destination)
      throws IOException, DamagedBackupException {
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
    long rows;
    try (var _ = new StopAtSignal(() -> cancel(id))) {
      rows =
          new RowLoader(admin, recorder, err)
              .load(plan, id, awaitPhase(id, "restoring").shards(), () -> whenLoaded.accept(id));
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
    return new Result<>(plan, destination.name(), id, rows, destination.replaced());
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
  private static boolean isFromTheFuture(RestoreSource plan) {
    return plan.atMillis() > Instant.now().plus(Catalog.CLOCK_SKEW_MAX).toEpochMilli();
  }
}
