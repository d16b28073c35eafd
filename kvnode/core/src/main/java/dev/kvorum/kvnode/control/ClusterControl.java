package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.health.KnownHealth;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.overview.OverviewSource;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.NodeControl.SafeToStop;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The operator's view of the cluster and requests to it, on any node. A request is checked against
 * the newest state that this node has, committed in meta, which checks it again, and answered when
 * this node has seen the effect. Its methods block, so only threads of requests may call them.
 */
public final class ClusterControl {

  static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  /** Time for another node's changes to arrive here. */
  private static final long NEWS_NANOS = Duration.ofSeconds(1).toNanos();

  /** Operations that may have begun elsewhere since this node heard of one. */
  private static final long NEWS_MAX = 64;

  private static final long POLL_NANOS = Duration.ofMillis(2).toNanos();

  /** Within this time the coordinator has polled a node that has just connected. */
  private static final long VIEW_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long VIEW_POLL_NANOS = Duration.ofMillis(50).toNanos();

  static final RequestRefusal CHANGED =
      RequestRefusal.conflict("the cluster has changed meanwhile, and this with it: try again");

  private final ClusterMap map;
  private final RemoteCalls remoteCalls;
  private final NodeReporter nodeReporter;
  private final Clock clock;
  private final BooleanSupplier isDateChecked;
  private final UserRequests users;
  private final ComparisonRequests comparisons;

  /**
   * The calls to other nodes: to commit a command in meta, to get the coordinator's view of the
   * cluster, to check whether a node may stop, to prepare all for a feature level, to ask all
   * whether they have a state, to read and load the rows of backups, to decide on outages, and to
   * collect the overview.
   */
  public record RemoteCalls(
      MetaWriter metaWriter,
      Supplier<Optional<ObservedCluster>> clusterView,
      StopCheck stopCheck,
      FeatureLevels featureLevels,
      Propagation propagation,
      BackupControl backups,
      OutageRequests outages,
      OverviewSource overview) {}

  @FunctionalInterface
  public interface Propagation {

    /**
     * Waits a moment, and returns those of the asked nodes that haven't confirmed this state or a
     * newer one.
     */
    List<NodeInfo> nodesWithout(ClusterState state, List<NodeInfo> asked);
  }

  @FunctionalInterface
  public interface MetaWriter {

    /**
     * Sends a command to the leader of meta. If it is committed, the outcome has the version of the
     * resulting state.
     */
    Outcome.OfWrite commit(MetaCommand command, long deadlineNanos);
  }

  @FunctionalInterface
  public interface StopCheck {

    /**
     * Whether every shard on a node keeps a caught-up majority without it, as new rounds prove.
     *
     * @param leaderElsewhere the node that leads a shard, for shards without a replica on this node
     */
    SafeToStop check(long node, LongFunction<Optional<Long>> leaderElsewhere);
  }

  /** Calls to all nodes before the cluster uses a newer feature level. */
  public interface FeatureLevels {

    /** The newest feature level that a node knows; empty while it isn't connected. */
    OptionalInt levelOf(long node);

    /** Why the cluster can't use the newest level now, if so. */
    Optional<RequestRefusal> refusal(ClusterState state);

    /** Prepares all nodes for the newest level. Returns why that failed, if so. */
    Optional<RequestRefusal> prepare(ClusterState state);

    /** Raises the level of a cluster that was prepared in the same state. */
    MetaCommand command(ClusterState state);
  }

  /**
   * @param compareInterval between scheduled comparisons of a shard's replicas; empty for none
   */
  public ClusterControl(
      ClusterMap map,
      RemoteCalls remoteCalls,
      NodeReporter nodeReporter,
      Clock clock,
      BooleanSupplier isDateChecked,
      Optional<Duration> compareInterval) {
    this.map = map;
    this.remoteCalls = remoteCalls;
    this.nodeReporter = nodeReporter;
    this.clock = clock;
    this.isDateChecked = isDateChecked;
    users = new UserRequests(this, remoteCalls.propagation());
    comparisons = new ComparisonRequests(this, compareInterval);
  }

  /** The newest state that this node has; empty before it belongs to a cluster. */
  public Optional<ClusterState> state() {
    return map.state();
  }

  /**
   * As {@link #state}; waits a moment for an operation that this node hasn't heard of: another node
   * may have begun it just now.
   */
  public Optional<ClusterState> stateWithOperation(long id) {
    long deadline = clock.nanos() + NEWS_NANOS;
    return map.state()
        .map(
            known ->
                id - known.next().operation() < NEWS_MAX
                    ? awaitState(state -> id < state.next().operation(), deadline)
                    : known);
  }

  /**
   * Waits a moment for a keyspace that this node hasn't heard of: another may have made it just
   * now.
   */
  public void awaitKeyspace(long id) {
    if (map.state().isPresent()) {
      awaitState(
          state ->
              id <= state.next().keyspaces()
                  && state.keyspace(id).filter(found -> state.isFounding(found.name())).isEmpty(),
          clock.nanos() + NEWS_NANOS);
    }
  }

  /** The operation coordinator's view of the cluster; empty while that can't be reached. */
  public Optional<ObservedCluster> clusterView() {
    return remoteCalls.clusterView().get();
  }

  /** As {@link #clusterView}, if this node is the coordinator; asks no other node. */
  public Optional<ObservedCluster> localClusterView() {
    return nodeReporter.clusterView();
  }

  /** This node's counters. */
  public NodeReport.Traffic traffic() {
    return nodeReporter.traffic();
  }

  public KnownHealth health() {
    return nodeReporter.health();
  }

  /** This node's round trips to the others, as far as they are measured. */
  public List<NodeReport.RoundTrip> roundTrips() {
    return nodeReporter.roundTrips();
  }

  /** Requests to drain and remove nodes, and to prefer some as leaders. */
  public NodeRequests nodes() {
    return new NodeRequests(this, remoteCalls.propagation());
  }

  /** Requests to change the number of shards, or to move them. */
  public ShardRequests shards() {
    return new ShardRequests(this);
  }

  /** Requests to make, change and drop keyspaces. */
  public KeyspaceRequests keyspaces() {
    return new KeyspaceRequests(this);
  }

  /** Requests about lost shards. */
  public LossRequests losses() {
    return new LossRequests(this);
  }

  /** Requests to restore and replace keyspaces. */
  public RestoreRequests restores() {
    return new RestoreRequests(this);
  }

  /** Requests of the users and the copiers of standbys. */
  public StandbyRequests standbys() {
    return new StandbyRequests(this, new StandbyShards(this, clock));
  }

  /** Reads and loads the rows of backups. */
  public BackupControl backups() {
    return remoteCalls.backups();
  }

  /** Requests to count or dismiss long outages. */
  public OutageRequests outages() {
    return remoteCalls.outages();
  }

  public OverviewSource overview() {
    return remoteCalls.overview();
  }

  /** Requests to change users and tokens. */
  public UserRequests users() {
    return users;
  }

  /** Comparisons of replicas. */
  public ComparisonRequests comparisons() {
    return comparisons;
  }

  /** The feature level of the cluster and its nodes. */
  public LevelRequests levels() {
    return new LevelRequests(this, remoteCalls.featureLevels());
  }

  /** Permits to stop a node. */
  public StopPermits permits() {
    return new StopPermits(this, remoteCalls.stopCheck());
  }

  /**
   * A request of an operator.
   *
   * @param refusal why it can't be carried out from a state, if so
   * @param command the command that it commits in meta
   * @param effect its outcome, if it has had one, by the states before and after
   */
  record AdminRequest(
      Function<ClusterState, Optional<RequestRefusal>> refusal,
      Function<ClusterState, MetaCommand> command,
      BiFunction<ClusterState, ClusterState, Optional<AdminRequestOutcome>> effect) {}

  AdminRequestOutcome submit(AdminRequest adminRequest) {
    Optional<ClusterState> before = map.state();
    if (before.isEmpty() || map.isBelowFloor()) {
      return new AdminRequestOutcome.NotCommitted(new Outcome.NotAMember());
    }
    return adminRequest
        .refusal()
        .apply(before.get())
        .<AdminRequestOutcome>map(AdminRequestOutcome.Refused::new)
        .orElseGet(() -> commit(adminRequest, before.get()));
  }

  /**
   * Submits a command that only meta can judge, because the map here may lack the one before it.
   * {@code Done} has the state after it, whether it has changed anything or not.
   */
  AdminRequestOutcome submitUnchecked(MetaCommand command) {
    return submit(
        new AdminRequest(
            _ -> Optional.empty(),
            _ -> command,
            (_, now) -> Optional.of(new AdminRequestOutcome.Done(now))));
  }

  /**
   * @param refusal tells why the command has had no effect
   */
  AdminRequestOutcome submitUnchecked(
      MetaCommand command,
      Predicate<ClusterState> isDone,
      Function<ClusterState, Optional<RequestRefusal>> refusal) {
    AdminRequestOutcome outcome = submitUnchecked(command);
    return outcome instanceof AdminRequestOutcome.Done(ClusterState now) && !isDone.test(now)
        ? new AdminRequestOutcome.Refused(refusal.apply(now).orElse(CHANGED))
        : outcome;
  }

  /** Waits for a state that matches; after {@link #TIMEOUT_NANOS}, it returns the newest one. */
  ClusterState awaitState(Predicate<ClusterState> wanted) {
    return awaitState(wanted, clock.nanos() + TIMEOUT_NANOS);
  }

  ViewedReports reports() {
    return new ViewedReports(clusterView(), nodeReporter.capacity());
  }

  /**
   * As {@link #reports}, for a request that needs this many nodes. A node that has just started is
   * ready before the coordinator has polled it, so this waits a moment for nodes that are
   * connected.
   */
  ViewedReports reportsOf(int nodes) {
    long deadline = clock.nanos() + VIEW_NANOS;
    ViewedReports reports = reports();
    while (countUsable(reports::isReachable) < nodes
        && countUsable(node -> remoteCalls.featureLevels().levelOf(node).isPresent()) >= nodes
        && clock.nanos() - deadline < 0) {
      clock.parkNanos(this, VIEW_POLL_NANOS);
      reports = reports();
    }
    return reports;
  }

  private long countUsable(LongPredicate isCounted) {
    return map.state().stream()
        .flatMap(state -> state.nodes().stream())
        .filter(node -> node.state().isUsable() && isCounted.test(node.id()))
        .count();
  }

  public long nowMillis() {
    return clock.wallMillis();
  }

  /**
   * The date for a command, which may become durable. Among conflicting dates it is the earliest
   * that is not before the last opening of a keyspace. Otherwise the next opening would take the
   * error for time that has passed.
   *
   * @throws UncheckedDateException if it may still be the date of a minority
   */
  public long checkedMillis() {
    awaitDateCheck();
    if (map.state().isPresent() && !isDateChecked.getAsBoolean()) {
      throw new UncheckedDateException();
    }
    return clock.conflictingDates().stream()
        .filter(date -> date >= map.state().map(ClusterControl::lastOpeningMillis).orElse(0L))
        .findFirst()
        .orElseGet(this::nowMillis);
  }

  /** A stored state may lack the date of the last opening. Then its keyspaces tell it. */
  private static long lastOpeningMillis(ClusterState state) {
    long stored = state.next().openedAtMillis();
    return stored != 0
        ? stored
        : state.keyspaces().stream().mapToLong(Keyspace::createdAtMillis).max().orElse(0);
  }

  /** The date by which credentials expire. Another node's early clock must not revive them. */
  public long credentialsMillis() {
    long date = nowMillis();
    return clock.conflictingDates().isEmpty() ? date : Math.max(date, clock.ownWallMillis());
  }

  /** Refuses a request whose result would be wrong for good if the date were guessed wrongly. */
  public Optional<RequestRefusal> dateConflict() {
    List<Instant> dates = clock.conflictingDates().stream().map(Instant::ofEpochMilli).toList();
    return dates.isEmpty()
        ? Optional.empty()
        : RequestRefusal.refuseAsConflict(
            "this request needs the date, but the clocks of the nodes range from %s to %s: correct the wrong clock, or start the other nodes. 'kv status' shows the date of each node"
                .formatted(dates.getFirst(), dates.getLast()));
  }

  /** After a start, waits a moment until this node has compared its date with the others. */
  public void awaitDateCheck() {
    long deadline = clock.nanos() + TIMEOUT_NANOS;
    while (map.state().isPresent()
        && !isDateChecked.getAsBoolean()
        && clock.nanos() - deadline < 0) {
      clock.parkNanos(this, POLL_NANOS);
    }
  }

  private AdminRequestOutcome commit(AdminRequest adminRequest, ClusterState before) {
    long deadline = clock.nanos() + TIMEOUT_NANOS;
    Outcome.OfWrite outcome =
        remoteCalls.metaWriter().commit(adminRequest.command().apply(before), deadline);
    return outcome instanceof Outcome.Replaced(long version)
        ? effect(adminRequest, before, version, deadline)
        : new AdminRequestOutcome.NotCommitted(outcome);
  }

  /** A committed command may have changed nothing, as another request came first. */
  private AdminRequestOutcome effect(
      AdminRequest adminRequest, ClusterState before, long version, long deadline) {
    ClusterState now = awaitState(state -> state.version() >= version, deadline);
    return now.version() < version
        ? new AdminRequestOutcome.NotSeen()
        : adminRequest
            .effect()
            .apply(before, now)
            .orElseGet(
                () ->
                    new AdminRequestOutcome.Refused(
                        adminRequest.refusal().apply(now).orElse(CHANGED)));
  }

  /** Waits for a state that matches; at the deadline, it returns the newest one. */
  private ClusterState awaitState(Predicate<ClusterState> wanted, long deadline) {
    ClusterState now = map.state().orElseThrow();
    while (!wanted.test(now) && clock.nanos() - deadline < 0) {
      clock.parkNanos(this, POLL_NANOS);
      now = map.state().orElseThrow();
    }
    return now;
  }
}
