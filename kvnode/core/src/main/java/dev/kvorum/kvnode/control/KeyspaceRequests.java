package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ClusterControl.AdminRequest;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceCommand.Create;
import dev.kvorum.kvnode.meta.KeyspaceCommand.Drop;
import dev.kvorum.kvnode.meta.KeyspaceCommand.SetDefaultTtl;
import dev.kvorum.kvnode.meta.KeyspaceCommand.SetHistory;
import dev.kvorum.kvnode.meta.KeyspaceCommand.SetQuota;
import dev.kvorum.kvnode.meta.KeyspaceCommand.SetReplicationFactor;
import dev.kvorum.kvnode.meta.KeyspaceCommand.Undrop;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.KeyspaceStep.Configure;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.balance.InitialPlacement;
import dev.kvorum.kvnode.meta.balance.NodeRoom;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The requests of an operator that concern keyspaces. */
public final class KeyspaceRequests {
  private final ClusterControl control;

  KeyspaceRequests(ClusterControl control) {
    this.control = control;
  }

  /** The settings of a new keyspace. */
  public record Plan(
      EngineKind engine,
      int replicationFactor,
      int shards,
      long defaultTtlMillis,
      long historyMillis,
      HistoryKeeps historyKeeps,
      long quotaBytes,
      KeyspaceMode mode) {}

  /**
   * The outcome of a request for a new keyspace.
   *
   * @param keyspace its id; it has no meaning unless the keyspace was made
   */
  public record Made(AdminRequestOutcome outcome, long keyspace) {}

  /** Makes a keyspace, and waits for a moment until it serves. */
  public AdminRequestOutcome create(String name, Plan plan) {
    return create(
            name,
            plan,
            state ->
                KeyspaceValidation.nameTaken(state, name)
                    .or(() -> KeyspaceValidation.withoutReserve(state, name, plan.shards())),
            create -> create)
        .outcome();
  }

  /**
   * Makes a keyspace, and waits for a moment until its shards are founded.
   *
   * @param refusal a reason against it besides the lack of room and nodes
   * @param command the command that makes it
   */
  Made create(
      String name,
      Plan plan,
      Function<ClusterState, Optional<RequestRefusal>> refusal,
      Function<Create, MetaCommand> command) {
    long at = control.checkedMillis();
    var creation =
        new KeyspaceCreation(name, plan, control.reportsOf(plan.replicationFactor()), at);
    AdminRequestOutcome outcome =
        control.submit(
            new AdminRequest(
                state -> refusal.apply(state).or(() -> creation.lackOfRoom(state)),
                state -> command.apply(creation.command(state)),
                (_, now) ->
                    now.keyspaceMadeAt(name, at).map(_ -> new AdminRequestOutcome.Created(now))));
    if (!(outcome instanceof AdminRequestOutcome.Created(ClusterState first))) {
      return new Made(outcome, -1);
    }
    Keyspace keyspace = first.keyspaceMadeAt(name, at).orElseThrow();
    return new Made(
        awaited(state -> !state.isFounding(keyspace.name()), AdminRequestOutcome.Created::new),
        keyspace.id());
  }

  /** Changes the default TTL, and waits for a moment until all shards have it. */
  public AdminRequestOutcome setDefaultTtl(long keyspace, long millis) {
    return configure(
        keyspace,
        new SetDefaultTtl(keyspace, millis),
        found -> found.settings().defaultTtlMillis() == millis);
  }

  /**
   * Changes how long changes are kept for watches, and waits for a moment until all shards know it.
   */
  public AdminRequestOutcome setHistory(long keyspace, long millis) {
    return configure(
        keyspace,
        new SetHistory(keyspace, millis),
        found -> found.settings().historyMillis() == millis);
  }

  /** Changes what the history has, and waits for a moment until all shards know it. */
  public AdminRequestOutcome setHistoryKeeps(long keyspace, HistoryKeeps keeps) {
    return configure(
        keyspace,
        new KeyspaceCommand.SetHistoryKeeps(keyspace, keeps),
        found -> found.settings().historyKeeps() == keeps);
  }

  /** Lets a keyspace refuse or take writes, and waits for a moment until all shards do. */
  public AdminRequestOutcome setReadOnly(long keyspace, boolean readOnly) {
    return onceConfigured(
        keyspace,
        control.submit(
            new AdminRequest(
                state -> KeyspaceValidation.readOnly(state, keyspace, readOnly),
                _ -> new KeyspaceCommand.SetReadOnly(keyspace, readOnly),
                (_, now) -> done(now, keyspace, found -> found.wantsReadOnly() == readOnly))));
  }

  private AdminRequestOutcome configure(
      long keyspace, KeyspaceCommand command, Predicate<Keyspace> isChanged) {
    return onceConfigured(keyspace, change(keyspace, command, isChanged));
  }

  /** After a change that meta has made, waits as {@link #configured} does. */
  AdminRequestOutcome onceConfigured(long keyspace, AdminRequestOutcome outcome) {
    return outcome instanceof AdminRequestOutcome.Done ? configured(keyspace) : outcome;
  }

  public AdminRequestOutcome setQuota(long keyspace, long bytes) {
    return change(keyspace, new SetQuota(keyspace, bytes), found -> found.quotaBytes() == bytes);
  }

  public AdminRequestOutcome setLogWrites(long keyspace, boolean logWrites) {
    return change(
        keyspace,
        new KeyspaceCommand.SetLogWrites(keyspace, logWrites),
        found -> found.logWrites() == logWrites);
  }

  /** Returns once meta has the new factor; the replicas follow. */
  public AdminRequestOutcome setReplicationFactor(long keyspace, int replicas) {
    return control.submit(
        new AdminRequest(
            state -> replicationFactorRefusal(state, keyspace, replicas),
            _ -> new SetReplicationFactor(keyspace, replicas),
            (_, now) -> done(now, keyspace, found -> found.replicationFactor() == replicas)));
  }

  /** A higher factor needs the nodes and the room; a lower one may always be asked for. */
  private Optional<RequestRefusal> replicationFactorRefusal(
      ClusterState state, long keyspace, int replicas) {
    return KeyspaceValidation.replicationFactor(state, keyspace, replicas)
        .or(
            () ->
                state
                    .keyspace(keyspace)
                    .filter(found -> found.replicationFactor() < replicas)
                    .flatMap(found -> lackForMoreReplicas(state, found, replicas)));
  }

  private Optional<RequestRefusal> lackForMoreReplicas(
      ClusterState state, Keyspace keyspace, int replicas) {
    ViewedReports reports = control.reportsOf(replicas);
    var placement = new InitialPlacement(state, reports::isReachable);
    return KeyspaceValidation.nodes(replicas, placement.available())
        .or(
            () ->
                NodeRoom.lackForReplicationFactor(state, reports, keyspace.name(), replicas)
                    .map(lack -> RequestRefusal.conflict(lack + ": add nodes or enlarge them")));
  }

  private AdminRequestOutcome change(
      long keyspace, KeyspaceCommand command, Predicate<Keyspace> isChanged) {
    return control.submit(
        new AdminRequest(
            state -> KeyspaceValidation.change(state, keyspace),
            _ -> command,
            (_, now) -> done(now, keyspace, isChanged)));
  }

  /**
   * Drops a keyspace, and waits for a moment until nobody can reach its data.
   *
   * @param keepHours after which the data is deleted
   */
  public AdminRequestOutcome drop(long keyspace, long keepHours) {
    AdminRequestOutcome outcome =
        control.submit(
            new AdminRequest(
                state -> KeyspaceValidation.drop(state, keyspace),
                _ -> new Drop(keyspace, keepHours, control.checkedMillis()),
                (_, now) ->
                    now.keyspace(keyspace).isEmpty()
                        ? Optional.of(new AdminRequestOutcome.Done(now))
                        : done(now, keyspace, found -> found.settings().closed())));
    return outcome instanceof AdminRequestOutcome.Done
        ? awaited(
            state -> state.keyspace(keyspace).map(Keyspace::isDropped).orElse(true),
            AdminRequestOutcome.Done::new)
        : outcome;
  }

  /** Restores a dropped keyspace, and waits for a moment until it serves. */
  public AdminRequestOutcome undrop(long keyspace) {
    AdminRequestOutcome outcome =
        control.submit(
            new AdminRequest(
                state -> KeyspaceValidation.undrop(state, keyspace),
                _ -> new Undrop(keyspace, control.checkedMillis()),
                (_, now) -> done(now, keyspace, found -> !found.settings().closed())));
    return onceConfigured(keyspace, outcome);
  }

  /** Waits for a moment until a keyspace has its name, and its shards have its settings. */
  AdminRequestOutcome configured(long keyspace) {
    return awaited(
        state ->
            state
                .keyspace(keyspace)
                .filter(found -> found.awaitsName() || !Configure.isDoneIn(state, found))
                .isEmpty(),
        AdminRequestOutcome.Done::new);
  }

  private AdminRequestOutcome awaited(
      Predicate<ClusterState> wanted, Function<ClusterState, AdminRequestOutcome> whenReached) {
    ClusterState now = control.awaitState(wanted);
    return wanted.test(now) ? whenReached.apply(now) : new AdminRequestOutcome.Accepted(now);
  }

  static Optional<AdminRequestOutcome> done(
      ClusterState state, long keyspace, Predicate<Keyspace> holds) {
    return state.keyspace(keyspace).filter(holds).map(_ -> new AdminRequestOutcome.Done(state));
  }
}
