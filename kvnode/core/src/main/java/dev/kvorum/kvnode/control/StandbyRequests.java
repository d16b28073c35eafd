package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.StandbyCommand;
import dev.kvorum.kvnode.meta.StandbyValidation;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The requests of the users and the copiers of standbys. Each may be repeated, except {@link
 * #begin}.
 */
public final class StandbyRequests {
  private final ClusterControl control;
  private final StandbyShards shards;

  StandbyRequests(ClusterControl control, StandbyShards shards) {
    this.control = control;
    this.shards = shards;
  }

  /**
   * A new standby.
   *
   * @param highestVersion of its first copy
   * @param copier the id of the process that sends that copy
   */
  public record Plan(
      String name,
      StandbySource source,
      EngineKind engine,
      int replicationFactor,
      int shards,
      long highestVersion,
      long copier) {
    public Plan {
      Objects.requireNonNull(engine);
      if (!Keyspace.isName(name) || !Keyspace.isName(source.name())) {
        throw new IllegalArgumentException("a keyspace's name " + Keyspace.NAME_FORM);
      }
    }
  }

  /** Makes a standby, and waits for a moment until its shards are founded. */
  public KeyspaceRequests.Made begin(Plan plan) {
    var keyspace =
        new KeyspaceRequests.Plan(
            plan.engine(),
            plan.replicationFactor(),
            plan.shards(),
            0,
            0,
            HistoryKeeps.KEYS,
            0,
            KeyspaceMode.RAFT);
    return control
        .keyspaces()
        .create(
            plan.name(),
            keyspace,
            state ->
                control
                    .dateConflict()
                    .or(() -> StandbyValidation.begin(state, plan.name()))
                    .or(() -> KeyspaceValidation.withoutReserve(state, plan.name(), plan.shards())),
            create ->
                new StandbyCommand.Begin(
                    create, plan.highestVersion(), plan.source(), plan.copier()));
  }

  /** {@code Done} has the state after the command, whether that has changed anything or not. */
  public AdminRequestOutcome commit(CopierCommand command) {
    boolean isLate =
        command instanceof CopierCommand.Pause pause
            && Handover.isOver(pause.atMillis(), control.checkedMillis());
    return isLate
        ? new AdminRequestOutcome.Refused(
            RequestRefusal.conflict("the request for a pause is too old"))
        : control.submitUnchecked(command);
  }

  /** Lets the shards settle all before the open round. {@code Accepted} asks for a repeat. */
  public AdminRequestOutcome settle(long standby, long round) {
    return inRound(standby, round, (state, keyspace) -> shards.settle(state, keyspace, () -> 0));
  }

  /** Stores changed keys of the open round. */
  public AdminRequestOutcome stage(long standby, long round, List<BackupRow> rows) {
    return inRound(standby, round, (state, keyspace) -> shards.stage(state, keyspace, round, rows));
  }

  /**
   * Stores the records of retries of one shard of the source. Throws {@link
   * IllegalArgumentException} for rows that are no such records.
   *
   * @param round 0 for the keyspace of a copy, which has no rounds
   */
  public AdminRequestOutcome remember(
      long standby, long round, HashRange source, List<BackupRow> records) {
    if (round == 0) {
      control.awaitKeyspace(standby);
      ClusterState state = control.state().orElseThrow();
      return state
          .keyspace(standby)
          .filter(found -> found.isUnfinishedCopy() && !found.isLeaderless())
          .map(copy -> shards.remember(state, copy, round, source, records))
          .orElse(
              new AdminRequestOutcome.Refused(
                  RequestRefusal.conflict("that keyspace is no copy that is being loaded")));
    }
    return inRound(
        standby,
        round,
        (state, keyspace) -> shards.remember(state, keyspace, round, source, records));
  }

  private AdminRequestOutcome inRound(
      long standby, long round, BiFunction<ClusterState, Keyspace, AdminRequestOutcome> request) {
    control.awaitKeyspace(standby);
    ClusterState state =
        control.awaitState(
            known ->
                known
                    .keyspace(standby)
                    .filter(
                        found -> found.standby().takesRounds() && found.standby().round() < round)
                    .isEmpty());
    Optional<RequestRefusal> refusal = StandbyValidation.unknown(state, standby);
    if (refusal.isPresent()) {
      return new AdminRequestOutcome.Refused(refusal.get());
    }
    Keyspace keyspace = state.keyspace(standby).orElseThrow();
    if (state.isFounding(keyspace.name())) {
      return new AdminRequestOutcome.NotCommitted(new Outcome.KeyspaceNotReady());
    }
    return keyspace.standby().takesRounds() && keyspace.standby().round() == round
        ? request.apply(state, keyspace)
        : StandbyShards.ROUND_NOT_OPEN;
  }

  /**
   * Asks the standby's copier for a planned switch. It changes nothing while one is under way.
   *
   * @param afterNumber how many requests the caller knows of. If there are more, this is a repeat
   */
  public AdminRequestOutcome askSwitch(long standby, long afterNumber) {
    Optional<RequestRefusal> conflict =
        control.dateConflict(); // the promotion would be refused, with the source retired
    if (conflict.isPresent()) {
      return new AdminRequestOutcome.Refused(conflict.get());
    }
    long now = control.checkedMillis();
    return control.submitUnchecked(
        new StandbyCommand.AskSwitch(standby, afterNumber, now),
        state ->
            state
                .keyspace(standby)
                .map(found -> found.standby().switchRequest())
                .filter(request -> request.isOpen() || request.number() > afterNumber)
                .isPresent(),
        state -> StandbyValidation.askSwitch(state, standby, now));
  }

  /**
   * Opens a standby as its last committed round has left it, and waits for a moment until it
   * serves. {@code Accepted} asks for a repeat.
   *
   * @param how {@code FORCED}, or {@code SWITCHED} from a copier that has seen the source retired
   *     and closed
   */
  public AdminRequestOutcome promote(long standby, Standby.Phase how) {
    Optional<RequestRefusal> conflict = control.dateConflict();
    if (conflict.isPresent()) {
      return new AdminRequestOutcome.Refused(conflict.get());
    }
    AdminRequestOutcome outcome =
        control.submitUnchecked(
            new StandbyCommand.EndRounds(standby),
            state ->
                isPromoted(state, standby)
                    || state
                        .keyspace(standby)
                        .filter(found -> found.standby().phase() == Standby.Phase.PROMOTING)
                        .isPresent(),
            state -> StandbyValidation.promote(state, standby));
    if (outcome instanceof AdminRequestOutcome.Done(ClusterState ended)
        && !isPromoted(ended, standby)) {
      outcome = settleLastRound(ended, ended.keyspace(standby).orElseThrow());
      if (outcome instanceof AdminRequestOutcome.Done) {
        outcome = open(standby, how);
      }
    }
    // Another request may have opened the shards meanwhile, which then refuse to settle.
    return isPromoted(control.state().orElseThrow(), standby)
        ? control.keyspaces().configured(standby)
        : outcome;
  }

  /** Safety rules F1 and F10. */
  private AdminRequestOutcome settleLastRound(ClusterState state, Keyspace standby) {
    return shards.settle(
        state, standby, () -> standby.standby().committed().sourceDateAt(control.checkedMillis()));
  }

  /** The shards of a retired keyspace that has the name may still be closing. */
  private AdminRequestOutcome open(long standby, Standby.Phase how) {
    return control.submitUnchecked(
        new StandbyCommand.Promote(standby, how, control.checkedMillis()),
        state -> isPromoted(state, standby),
        state ->
            StandbyValidation.promote(state, standby)
                .or(
                    () ->
                        Optional.of(
                            new RequestRefusal(
                                RequestRefusal.Kind.UNAVAILABLE,
                                "the keyspace that has the standby's name is not closed yet: 'kv status' shows what it waits for"))));
  }

  private static boolean isPromoted(ClusterState state, long standby) {
    return state.keyspace(standby).filter(found -> found.standby().isPromoted()).isPresent();
  }

  public AdminRequestOutcome delete(long standby) {
    long now = control.checkedMillis();
    return control.submitUnchecked(
        new StandbyCommand.Delete(standby, now),
        state -> state.keyspace(standby).isEmpty(),
        state -> StandbyValidation.delete(state, standby, now));
  }
}
