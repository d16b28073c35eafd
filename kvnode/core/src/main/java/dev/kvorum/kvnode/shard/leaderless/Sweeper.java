package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Brings the leaderless replicas here up to date, one after the other, on a thread of its own. A
 * sweep compares all keys of a replica with those of the shard's other replicas, and copies newer
 * values from them. Each replica looks after itself alone.
 *
 * <p>A sweep begins in each new epoch that needs one, after a start, and now and then. It also
 * begins when a connection is back or the replica has missed a write, unless its {@link
 * ReplicaCatchUp} finds the missed writes in the journals.
 */
public final class Sweeper implements Runnable {

  private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();

  /** Before the next sweep of a replica that may lack writes. */
  private static final long AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * Before a sweep that only closes a gap in a journal, though nothing was missed. Journals that
   * are short of memory have one again at once.
   */
  private static final long GAP_NANOS = Duration.ofMinutes(5).toNanos();

  /** After a sweep that has failed, this doubles with each further one, up to a limit. */
  private static final int DOUBLED_MAX = 6;

  private static final System.Logger LOG = System.getLogger(Sweeper.class.getName());

  private final CoordinatorContext context;
  private final LocalShards local;
  private final JournalFollower follower;
  private final Absences absences;
  private final Clock clock;
  private final long everyNanos;

  /** By replica. */
  private final Map<Long, Sweep> last = new ConcurrentHashMap<>();

  private volatile boolean stopping;

  /**
   * The last sweep of a replica.
   *
   * @param mark taken when it began
   * @param isWhole whether all other replicas have answered
   * @param failures how many sweeps in a row a connected node has not answered, or too few nodes
   */
  private record Sweep(Absences.Mark mark, boolean isWhole, int failures, long endNanos) {

    long againNanos() {
      return AGAIN_NANOS << Math.clamp(failures - 1, 0, DOUBLED_MAX);
    }
  }

  /**
   * @param every how often all replicas are compared, whatever happens
   */
  public Sweeper(CoordinatorContext context, JournalFollower follower, Duration every) {
    this.context = context;
    local = context.node().local();
    clock = context.node().clock();
    this.follower = follower;
    absences = follower.absences();
    everyNanos = every.toNanos();
  }

  @Override
  public void run() {
    local.sweeps().setCurrent(this::isCurrent);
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

    context.calls().missedWrites().takeDue(clock.nanos()).forEach(this::requestSweep);
  }

  /** Not needed where a connection between two replicas is lost: both sweep when it is back. */
  private void requestSweep(MissedWrites.Replica behind) {
    long self = context.node().self();
    boolean isConnected = behind.node() == self || absences.isConnected(behind.node());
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

  private boolean isCurrent(RaftReplica replica) {
    Sweep before = last.get(replica.id());
    return before != null && isCurrentAfter(before)
        || context.shardOf(replica).filter(follower.of(replica)::isCurrent).isPresent();
  }

  private boolean isCurrentAfter(Sweep before) {
    return before.failures() == 0 && !absences.isAnySince(before.mark());
  }

  private Stream<Due> allDue() {
    return local.leaderlessReplicas().stream()
        .flatMap(
            replica -> context.shardOf(replica).flatMap(shard -> due(replica, shard)).stream());
  }

  private Optional<Due> due(RaftReplica replica, ShardDescriptor shard) {
    ReplicaCatchUp catchUp = follower.of(replica);
    boolean journalsSuffice = catchUp.suffices(shard);
    Sweep before = last.get(replica.id());
    if (before == null || before.mark().epoch() < shard.epoch() && isAwaited(shard)) {
      return Optional.of(new Due(replica, shard, !journalsSuffice, Long.MAX_VALUE));
    }
    boolean isBack = absences.isAnyBack(before.mark());
    // A requested sweep is not urgent: a replica that was too busy for a write gets little more
    // work.
    boolean isUrgent = !journalsSuffice && (isBack || before.failures() > 0);
    long pause =
        journalsSuffice
            ? pauseWithJournals(before)
            : pauseWithoutJournals(before, catchUp.gaps(shard).keySet());
    long passed = clock.nanos() - before.endNanos();
    return passed >= pause
        ? Optional.of(new Due(replica, shard, isUrgent, passed))
        : Optional.empty();
  }

  /** Only a sweep that has left a node out is repeated when that is back. */
  private long pauseWithJournals(Sweep before) {
    if (!before.isWhole() && absences.isAnyBack(before.mark())) {
      return AGAIN_NANOS;
    }
    return before.failures() == 0 ? everyNanos : before.againNanos();
  }

  /**
   * @param gaps the nodes whose journals have a gap
   */
  private long pauseWithoutJournals(Sweep before, Set<Long> gaps) {
    if (absences.isAnyBack(before.mark())) {
      return AGAIN_NANOS;
    }
    if (!isCurrentAfter(before)) {
      return before.againNanos();
    }
    return gaps.stream().anyMatch(absences::isConnected)
        ? Math.min(GAP_NANOS, everyNanos)
        : everyNanos;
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

  private void sweep(Due due) {
    ShardDescriptor shard = due.shard();
    Optional<Sweep> before =
        Optional.ofNullable(last.get(due.replica().id()))
            .filter(sweep -> sweep.mark().epoch() == shard.epoch());
    Absences.Mark mark = absences.mark(due.replica().id(), shard);
    Optional<Set<Long>> answered = Optional.empty();
    try {
      answered = compare(due).filter(nodes -> absences.isEnough(shard, nodes));
    } catch (EngineException e) {
      LOG.log(
          System.Logger.Level.ERROR,
          "the keys of shard %d can't be compared with those on other nodes".formatted(shard.id()),
          e);
    }
    boolean isWhole =
        answered.filter(nodes -> nodes.containsAll(absences.others(shard))).isPresent();
    int failures = answered.isPresent() ? 0 : before.map(Sweep::failures).orElse(0) + 1;
    last.put(due.replica().id(), new Sweep(mark, isWhole, failures, clock.nanos()));
  }

  /** Returns the nodes that have answered for all keys; empty unless they make a majority. */
  private Optional<Set<Long>> compare(Due due) {
    ShardDescriptor shard = due.shard();
    Map<Long, JournalCursor> gaps = follower.of(due.replica()).gaps(shard);
    var comparison =
        new ReplicaComparison(context, due.replica(), shard, due.isUrgent(), () -> goesOn(due));
    List<Long> others = absences.others(shard);
    Optional<Set<Long>> walked =
        comparison.forgetDeletions() ? comparison.with(others) : Optional.empty();
    if (walked.isEmpty()) {
      return walked;
    }
    Set<Long> answered = walked.get();
    boolean isWhole = answered.size() == others.size();
    if (!absences.isMajority(shard, answered) || !comparison.recordEnd(isWhole)) {
      return Optional.empty();
    }
    local.sweeps().swept(due.replica().id(), shard.epoch(), answered, isWhole);
    gaps.keySet().retainAll(answered);
    gaps.values().forEach(JournalCursor::closeGap);
    return walked;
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
