package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.meta.IntendedRole;
import dev.kvorum.kvnode.meta.ShardChange;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.RegisterReader;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.MessageDispatcher;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings the leaderless replicas here up to date, one after the other, on a thread of its own. A
 * sweep compares all keys of a replica with those of the shard's other replicas, and copies newer
 * values from them. Each replica looks after itself alone.
 *
 * <p>A sweep begins in each new epoch that needs one, when the connection to another replica was
 * lost and is back, when a node reports that the replica has missed a write, and now and then.
 */
public final class Sweeper implements Runnable {

  private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();

  /** Before the next sweep of a replica that may lack writes. */
  private static final long AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

  /** After a sweep that has failed, this doubles with each further one, up to a limit. */
  private static final int DOUBLED_MAX = 6;

  private static final System.Logger LOG = System.getLogger(Sweeper.class.getName());

  private final CoordinatorContext context;
  private final LocalShards local;
  private final MessageDispatcher connections;
  private final Clock clock;
  private final long everyNanos;

  /** By replica. */
  private final Map<Long, Sweep> last = new HashMap<>();

  private volatile boolean stopping;

  /**
   * The last sweep of a replica.
   *
   * @param connected how often each other node had been connected when it began
   * @param requested how often a sweep had been asked for when it began
   * @param failures how many sweeps in a row a connected node has not answered, or too few nodes
   */
  private record Sweep(
      long epoch, Map<Long, Integer> connected, int requested, int failures, long endNanos) {

    long againNanos() {
      return AGAIN_NANOS << Math.clamp(failures - 1, 0, DOUBLED_MAX);
    }
  }

  /**
   * @param every how often all replicas are compared, whatever happens
   */
  public Sweeper(CoordinatorContext context, MessageDispatcher connections, Duration every) {
    this.context = context;
    local = context.node().local();
    clock = context.node().clock();
    this.connections = connections;
    everyNanos = every.toNanos();
  }

  @Override
  public void run() {
    while (!stopping) {
      tick();
      last.keySet().retainAll(local.leaderlessReplicas().stream().map(RaftReplica::id).toList());
      allDue().min(ORDER).ifPresentOrElse(this::sweep, () -> clock.parkNanos(this, TICK_NANOS));
    }
  }

  public void stop() {
    stopping = true;
  }

  /**
   * @param waitedNanos since its last sweep
   */
  private record Due(
      RaftReplica replica, ShardDescriptor shard, boolean isUrgent, long waitedNanos) {}

  /** First those that may lack writes, and of these the one that has waited for longest. */
  private static final Comparator<Due> ORDER =
      Comparator.comparing(Due::isUrgent).thenComparing(Due::waitedNanos).reversed();

  /** The work that can't wait for the end of a sweep. */
  private void tick() {
    context.versions().prepare();
    context.calls().missedWrites().takeDue(clock.nanos()).forEach(this::requestSweep);
    local
        .sweeps()
        .setCurrent(last.keySet().stream().filter(this::isCurrent).collect(Collectors.toSet()));
  }

  /** Not needed where a connection between two replicas is lost: both sweep when it is back. */
  private void requestSweep(MissedWrites.Replica behind) {
    long self = context.node().self();
    boolean isConnected = behind.node() == self || connections.reachable().contains(behind.node());
    context
        .node()
        .map()
        .shard(behind.shard())
        .filter(shard -> shard.memberOn(behind.node()).isPresent())
        .filter(shard -> isConnected || shard.placeOn(self).isEmpty())
        .map(shard -> new ReplicaRequest.Sweep(shard.id(), shard.epoch()))
        .ifPresent(
            request ->
                context.calls().tell(List.of(behind.node()), request, clock.nanos() + AGAIN_NANOS));
  }

  private boolean isCurrent(long replica) {
    Sweep before = last.get(replica);
    return before != null
        && before.failures() == 0
        && !isRequested(replica, before)
        && !isAnyBack(before);
  }

  private boolean isRequested(long replica, Sweep before) {
    return local.sweeps().timesRequested(replica) != before.requested();
  }

  private Stream<Due> allDue() {
    return local.leaderlessReplicas().stream()
        .flatMap(
            replica ->
                context.node().map().shard(replica.shard()).stream()
                    .flatMap(shard -> due(replica, shard).stream()));
  }

  private Optional<Due> due(RaftReplica replica, ShardDescriptor shard) {
    if (new RegisterReader(replica.machine()).epoch() != shard.epoch()) {
      return Optional.empty(); // it enters the epoch soon
    }
    Sweep before = last.get(replica.id());
    if (before == null || before.epoch() < shard.epoch() && isAwaited(shard)) {
      return Optional.of(new Due(replica, shard, true, Long.MAX_VALUE));
    }
    long passed = clock.nanos() - before.endNanos();
    boolean isBack = isAnyBack(before);
    boolean isUrgent = isBack || before.failures() > 0;
    // A requested sweep is not urgent: a replica that was too busy for a write gets little more
    // work.
    long pause = isBack ? AGAIN_NANOS : isCurrent(replica.id()) ? everyNanos : before.againNanos();
    return passed >= pause
        ? Optional.of(new Due(replica, shard, isUrgent, passed))
        : Optional.empty();
  }

  /**
   * Whether the shard's next step may wait for a sweep of the replica here. It doesn't for one that
   * leaves, nor for voters while a learner gets its data.
   */
  private boolean isAwaited(ShardDescriptor shard) {
    long self = context.node().self();
    if (!shard.votingNodes().contains(self)) {
      return shard.memberOn(self).isPresent();
    }
    return shard.change() instanceof ShardChange.Promote
        || shard.change() instanceof ShardChange.Leave
        || shard.replicas().stream().noneMatch(place -> place.standing() == IntendedRole.LEARNER);
  }

  /** Whether a node was connected again, and may have writes which this one was not sent. */
  private boolean isAnyBack(Sweep before) {
    return before.connected().entrySet().stream()
        .anyMatch(
            node ->
                connections.reachable().contains(node.getKey())
                    && node.getValue() != connections.timesConnected(node.getKey()));
  }

  private List<Long> others(ShardDescriptor shard) {
    return shard.nodes().stream().filter(node -> node != context.node().self()).toList();
  }

  private void sweep(Due due) {
    Optional<Sweep> before =
        Optional.ofNullable(last.get(due.replica().id()))
            .filter(sweep -> sweep.epoch() == due.shard().epoch());
    Map<Long, Integer> connected = new HashMap<>();
    others(due.shard()).forEach(node -> connected.put(node, connections.timesConnected(node)));
    int requested = local.sweeps().timesRequested(due.replica().id());
    boolean succeeded = false;
    try {
      succeeded = compare(due);
    } catch (EngineException e) {
      LOG.log(
          System.Logger.Level.ERROR,
          "the keys of shard %d can't be compared with those on other nodes"
              .formatted(due.shard().id()),
          e);
    }
    int failures = succeeded ? 0 : before.map(Sweep::failures).orElse(0) + 1;
    last.put(
        due.replica().id(),
        new Sweep(due.shard().epoch(), connected, requested, failures, clock.nanos()));
  }

  /** Returns whether a majority has answered, and each node that is connected. */
  private boolean compare(Due due) {
    ShardDescriptor shard = due.shard();
    var comparison =
        new ReplicaComparison(context, due.replica(), shard, due.isUrgent(), () -> goesOn(due));
    List<Long> others = others(shard);
    Optional<Set<Long>> walked =
        comparison.forgetDeletions() ? comparison.with(others) : Optional.empty();
    if (walked.isEmpty()) {
      return false;
    }
    Set<Long> answered = walked.get();
    long voters =
        shard.votingNodes().stream()
            .filter(node -> node == context.node().self() || answered.contains(node))
            .count();
    boolean isWhole = answered.size() == others.size();
    boolean finished = voters > shard.votingNodes().size() / 2 && comparison.recordEnd(isWhole);
    if (finished) {
      local.sweeps().swept(due.replica().id(), shard.epoch(), answered, isWhole);
    }
    return finished
        && others.stream()
            .allMatch(node -> answered.contains(node) || !connections.reachable().contains(node));
  }

  /**
   * An ordinary sweep lets the urgent ones of other replicas go first, and ends if its own replica
   * needs an urgent one.
   */
  private boolean goesOn(Due running) {
    tick();
    Optional<Due> urgent =
        running.isUrgent() ? Optional.empty() : allDue().filter(Due::isUrgent).min(ORDER);
    if (urgent.filter(next -> next.replica() == running.replica()).isPresent()) {
      return false;
    }
    urgent.ifPresent(this::sweep);
    return !stopping;
  }
}
