package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.KeyspaceList;
import dev.kvorum.client.admin.ResourceId;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.admin.KeyspaceHistory;
import dev.kvorum.kvnode.cli.bulk.LiveKeyspace;
import dev.kvorum.kvnode.cli.bulk.PrefixCopy;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import java.io.IOException;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Restores keyspaces one after the other, after it has checked all of them.
 *
 * @param recorder of a recorded restore
 */
record RestoreSequence(
    BackupClient admin,
    RestoreOptions options,
    Optional<RestoreRecorder> recorder,
    RestoreReport report,
    PrintStream err) {

  /** Restores one keyspace. */
  <S extends RestoreSource> Restore.Result<S> one(S plan, Consumer<String> whenLoaded)
      throws IOException, DamagedBackupException {
    var restore = new Restore(admin, recorder, whenLoaded, err);
    String name = options.name(plan.keyspace().name());
    KeyspaceList keyspaces = restore.keyspaces();
    Restore.refuseSecondRestore(keyspaces, name);
    Optional<KeyspaceInfo> holder = holder(keyspaces, name);
    if (options.cluster().isEmpty() && (holder.isEmpty() || options.replacesAny())) {
      return withRemark(restore.run(plan, options.plain(plan.keyspace(), holder)), keyspaces);
    }
    try {
      admin.repeat(check(List.of(plan), keyspaces));
    } catch (CallFailedException failed) {
      throw plan.isLive()
          ? refusal(failed, "--as gives the copy another name; --replace replaces that keyspace.")
          : refusal(failed);
    }
    return withRemark(restore.run(plan, destination(plan, keyspaces)), keyspaces);
  }

  /** A copy tells by itself which writes it lacks. */
  private <S extends RestoreSource> Restore.Result<S> withRemark(
      Restore.Result<S> result, KeyspaceList before) {
    result
        .replaced()
        .filter(_ -> !result.plan().isLive())
        .map(
            id ->
                "the restored keyspace %s lacks all writes since the backup, also those made during the restore; only the former keyspace, with id %s, has them"
                    .formatted(result.name(), id))
        .ifPresent(report::warn);
    holder(before, result.name())
        .flatMap(holder -> KeyspaceHistory.remark(result.plan().keyspace(), holder))
        .ifPresent(report::warn);
    return result;
  }

  /** Keys are live as soon as they are written, so all files are checked before the first. */
  void prefix(RestorePlan plan, PrefixCopy copy, Endpoints ports)
      throws IOException, DamagedBackupException {
    verify(plan);
    String name = options.name(plan.keyspace().name());
    ClusterInfo cluster = admin.read(AdminRoutes.CLUSTER.of());
    var live = LiveKeyspace.find(ports, cluster, options.cluster(), name);
    String from = plan.sources().getFirst().manifest().cluster();
    if (!from.equals(cluster.clusterId())) {
      report.warn("the keys come from another cluster, " + from);
    } else if (name.equals(plan.keyspace().name())
        && !cluster.keyspace(name).orElseThrow().id().equals(plan.keyspace().id())) {
      report.warn(
          "the keys come from another keyspace %s, with id %s"
              .formatted(name, plan.keyspace().id()));
    }
    report.prefix(
        copy.run(sink -> search(plan, sink::accept), live, InstantSource.system(), err), plan);
  }

  private void search(RestorePlan plan, BackupReader.RowSink sink) {
    try {
      RowLoader.read(plan, "searched", err, sink);
    } catch (IOException e) {
      throw BackupFailures.failed(BackupFailures.describe(e), "");
    } catch (DamagedBackupException e) {
      throw e.asFailure();
    }
  }

  /** Leaves out the keyspaces that earlier runs of a recorded restore have restored. */
  void all(List<RestorePlan> plans) throws IOException, DamagedBackupException {
    Map<String, RestorePlan> left = new LinkedHashMap<>();
    plans.forEach(plan -> left.put(options.name(plan.keyspace().name()), plan));
    if (recorder.isPresent()) {
      List<String> due;
      try {
        due = recorder.get().start(left, options.cluster());
      } catch (CallFailedException failed) {
        throw refusal(failed);
      }
      left.keySet().stream()
          .filter(name -> !due.contains(name))
          .forEach(name -> err.println("keyspace " + name + " was restored by an earlier run"));
      left.keySet().retainAll(due);
    }
    try {
      checkAndRestore(List.copyOf(left.values()));
    } catch (IOException e) {
      recordFailure(BackupFailures.describe(e));
      throw e;
    } catch (DamagedBackupException e) {
      recordFailure(e.asFailure().getMessage());
      throw e;
    } catch (CommandFailedException e) {
      recordFailure((e.getMessage() + "\n" + e.advice()).strip());
      throw e;
    }
  }

  private void recordFailure(String why) {
    recorder.ifPresent(record -> record.failed(why, err));
  }

  private void checkAndRestore(List<RestorePlan> plans) throws IOException, DamagedBackupException {
    var restore = new Restore(admin, recorder, _ -> {}, err);
    try {
      admin.repeat(check(plans, restore.keyspaces()));
    } catch (CallFailedException failed) {
      throw refusal(failed);
    }
    // The files of the first one are checked while it is loaded, which is before any change too.
    for (RestorePlan plan : plans.stream().skip(1).toList()) {
      verify(plan);
    }
    for (int i = 0; i < plans.size(); i++) {
      RestorePlan plan = plans.get(i);
      err.println(
          "keyspace %d of %d: %s, %s%s"
              .formatted(
                  i + 1,
                  plans.size(),
                  plan.keyspace().name(),
                  plan.needed().size() > 1 ? "about " : "",
                  RowProgress.count(plan.rows())));
      KeyspaceList keyspaces = restore.keyspaces();
      report.add(withRemark(restore.run(plan, destination(plan, keyspaces)), keyspaces));
    }
  }

  private void verify(RestorePlan plan) throws IOException, DamagedBackupException {
    if (plan.salvagedKeys().isPresent()) {
      return; // its files were read to find the keys in doubt
    }
    for (KeyspaceChain source : plan.needed()) {
      if (!source.hasIncrements()) { // the others were read to count their keys
        var _ = source.checked(err);
      }
    }
  }

  private AdminRequest<ResourceId> check(
      List<? extends RestoreSource> plans, KeyspaceList keyspaces) {
    return AdminRoutes.CHECK_RESTORE.with(
        new AdminBodies.RestoreTargets(
            plans.stream().map(plan -> destination(plan, keyspaces).body(plan)).toList()));
  }

  private Restore.Destination destination(RestoreSource plan, KeyspaceList keyspaces) {
    String name = options.name(plan.keyspace().name());
    Optional<KeyspaceInfo> holder = holder(keyspaces, name);
    if (options.replacesAny() && holder.isPresent()) {
      Restore.refuseSecondRestore(keyspaces, name);
      return options.plain(plan.keyspace(), holder);
    }
    return options.guarded(plan.keyspace(), holder, recorder.map(RestoreRecorder::run));
  }

  private static Optional<KeyspaceInfo> holder(KeyspaceList keyspaces, String name) {
    return keyspaces.keyspaces().stream().filter(each -> each.name().equals(name)).findFirst();
  }

  private CommandFailedException refusal(CallFailedException failed) {
    return refusal(
        failed,
        recorder.isPresent()
            ? "To replace a keyspace, name its id and that of the cluster."
            : "--as keeps the keyspace, and restores the backup under another name; --replace replaces it, and drops the writes since the backup.");
  }

  /**
   * @param advice if a keyspace has the name
   */
  private CommandFailedException refusal(CallFailedException failed, String advice) {
    boolean isFinal = failed.is("precondition-failed");
    if (!isFinal && !failed.is("change-refused")) {
      return BackupFailures.of(failed);
    }
    String why = BackupFailures.describe(failed);
    return new CommandFailedException(
        isFinal && recorder.isPresent() ? ExitCode.REFUSED : ExitCode.FAILED,
        "nothing was changed: " + why.substring(0, 1).toLowerCase(Locale.ROOT) + why.substring(1),
        isFinal ? advice : "");
  }
}
