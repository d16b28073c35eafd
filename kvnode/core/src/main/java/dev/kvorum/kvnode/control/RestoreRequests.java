package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.NextIds;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.RestoreCommand;
import dev.kvorum.kvnode.meta.RestoreConditions;
import dev.kvorum.kvnode.meta.RestoreGuard;
import dev.kvorum.kvnode.meta.RestoreGuardCommand;
import dev.kvorum.kvnode.meta.RestoreLeaseCommand;
import dev.kvorum.kvnode.meta.RestoreRecordCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The requests by which a backup becomes a keyspace, and by which a keyspace replaces another. */
public final class RestoreRequests {

  private final ClusterControl control;

  RestoreRequests(ClusterControl control) {
    this.control = control;
  }

  /**
   * The backup that is restored.
   *
   * @param isLive whether it is a cut that a running cluster has just made. Its client then renews
   *     a lease
   */
  public record Source(long atMillis, long highestVersion, boolean isLive) {

    /** The backup's keyspace may have gone on up to this version (safety rule B7). */
    long versionReachedBy(long nowMillis) {
      return highestVersion + NextIds.versionsIn(nowMillis - atMillis);
    }
  }

  /**
   * The restore of one keyspace.
   *
   * @param replaces whether it is to take the name from any keyspace that has it
   * @param conditions never together with {@code replaces}
   */
  public record Plan(
      String name,
      KeyspaceRequests.Plan keyspace,
      Source backup,
      boolean replaces,
      Optional<RestoreConditions> conditions) {

    boolean fills() {
      return conditions.filter(RestoreConditions::fills).isPresent();
    }

    MetaCommand.StateChange command(KeyspaceCommand.Create create) {
      long version = backup.versionReachedBy(create.atMillis());
      return conditions
          .<MetaCommand.StateChange>map(own -> new RestoreGuardCommand.Begin(create, version, own))
          .orElseGet(() -> new RestoreCommand.Begin(create, version, replaces));
    }
  }

  /** Says whether all of these restores could begin, one after the other. It changes nothing. */
  public AdminRequestOutcome check(List<Plan> plans) {
    plans.stream().findFirst().ifPresent(this::awaitRun);
    ClusterState state = control.state().orElseThrow();
    int nodes =
        plans.stream().mapToInt(plan -> plan.keyspace().replicationFactor()).max().orElse(0);
    RestoreCheck check = checkFor(nodes);
    return control
        .dateConflict()
        .or(() -> check.all(state, plans))
        .<AdminRequestOutcome>map(AdminRequestOutcome.Refused::new)
        .orElseGet(() -> new AdminRequestOutcome.Done(state));
  }

  /** Makes a keyspace that takes the rows of a backup. */
  public KeyspaceRequests.Made begin(Plan plan) {
    awaitRun(plan);
    RestoreCheck check = checkFor(0);
    return control
        .keyspaces()
        .create(
            plan.name(),
            plan.keyspace(),
            state -> control.dateConflict().or(() -> check.begin(state, plan)),
            create ->
                plan.backup().isLive() && hasLeases()
                    ? new RestoreLeaseCommand.Begin(plan.command(create), create.atMillis())
                    : plan.command(create));
  }

  /** Keeps the keyspace of a copy for another {@link RestoreLeaseCommand#LEASE}. */
  public AdminRequestOutcome renew(long keyspace) {
    return hasLeases()
        ? control.submitUnchecked(new RestoreLeaseCommand.Renew(keyspace, control.checkedMillis()))
        : new AdminRequestOutcome.Done(control.state().orElseThrow());
  }

  private boolean hasLeases() {
    return control.state().orElseThrow().level() >= FeatureLevel.LEASED_RESTORES;
  }

  /** Starts a run of a recorded restore. */
  public AdminRequestOutcome start(RestoreRecordCommand.Start start) {
    return record(start, start::isDoneIn);
  }

  /** Records the progress or the failure of a run. */
  public AdminRequestOutcome report(RestoreRecordCommand report) {
    return record(report, state -> report.refusal(state).isEmpty());
  }

  private AdminRequestOutcome record(RestoreRecordCommand command, Predicate<ClusterState> isDone) {
    return control.submitUnchecked(command, isDone, command::refusal);
  }

  /** The run may have started by another node just now. */
  private void awaitRun(Plan plan) {
    plan.conditions().stream()
        .flatMap(conditions -> conditions.run().stream())
        .forEach(run -> control.awaitState(state -> state.restores().superseded(run).isEmpty()));
  }

  /**
   * @param nodes how many nodes' reports to wait for
   */
  private RestoreCheck checkFor(int nodes) {
    return new RestoreCheck(control.reportsOf(nodes), control.checkedMillis());
  }

  /** Deletes a keyspace that is still being restored. */
  public AdminRequestOutcome cancel(long keyspace) {
    return control.submit(
        new ClusterControl.AdminRequest(
            state -> KeyspaceValidation.restoring(state, keyspace),
            _ -> new RestoreCommand.Cancel(keyspace, control.checkedMillis()),
            (_, now) ->
                now.keyspace(keyspace).isEmpty()
                    ? Optional.of(new AdminRequestOutcome.Done(now))
                    : Optional.empty()));
  }

  /** Opens a keyspace that has all its rows, and waits for a moment until it serves. */
  public AdminRequestOutcome finish(Keyspace keyspace) {
    AdminRequestOutcome outcome = openOrReplace(keyspace);
    return control
        .state()
        .flatMap(state -> state.restores().guard(keyspace.id()))
        .flatMap(RestoreGuard::cancellation)
        .<AdminRequestOutcome>map(AdminRequestOutcome.Refused::new)
        .orElse(outcome);
  }

  private AdminRequestOutcome openOrReplace(Keyspace keyspace) {
    if (keyspace.settings().isOpen() || keyspace.awaitsName()) {
      return control.keyspaces().configured(keyspace.id()); // the request is a repeat
    }
    if (!keyspace.settings().loading()) {
      return new AdminRequestOutcome.Refused(RequestRefusal.conflict("it is dropped"));
    }
    return keyspace.hasPlainName()
        ? open(
            keyspace.id(),
            _ -> Optional.empty(),
            new RestoreCommand.Open(keyspace.id(), control.checkedMillis()))
        : replace(keyspace.id());
  }

  /**
   * Lets a restored or dropped keyspace take its name from the one that has it, and waits for a
   * moment until it serves.
   */
  public AdminRequestOutcome replace(long keyspace) {
    return open(
        keyspace,
        state ->
            KeyspaceValidation.replace(state, keyspace)
                .or(() -> checkFor(0).swap(state, state.keyspace(keyspace).orElseThrow())),
        new RestoreCommand.Replace(keyspace, Keyspace.KEPT.toHours(), control.checkedMillis()));
  }

  private AdminRequestOutcome open(
      long keyspace,
      Function<ClusterState, Optional<RequestRefusal>> refusal,
      RestoreCommand command) {
    AdminRequestOutcome outcome =
        control.submit(
            new ClusterControl.AdminRequest(
                refusal,
                _ -> command,
                (_, now) ->
                    KeyspaceRequests.done(
                        now, keyspace, found -> found.settings().isOpen() || found.awaitsName())));
    return control.keyspaces().onceConfigured(keyspace, outcome);
  }
}
