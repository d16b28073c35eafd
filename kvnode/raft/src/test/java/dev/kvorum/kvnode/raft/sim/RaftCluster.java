package dev.kvorum.kvnode.raft.sim;

import dev.kvorum.kvnode.raft.InitialStates;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.raft.RestoredState;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The simulated clock, nodes and network. All events run on the caller's thread, in order of
 * simulated time.
 */
final class RaftCluster {

  static final long MILLI = 1_000_000;
  static final long SHARD = 7;

  private record Event(long at, long number, Runnable action) {}

  final SplittableRandom random;
  final RaftOptions options;

  /** The round trip that replicas assume when they start, whatever the network does. */
  long assumedRoundTrip;

  final RaftNetwork network = new RaftNetwork(this);
  final RaftInvariants invariants = new RaftInvariants(this);
  final SortedMap<Long, RaftNode> nodes = new TreeMap<>();

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
  private long now;
  private long eventsSoFar;
  private long tokens;

  RaftCluster(long seed, RaftOptions options) {
    random = new SplittableRandom(seed);
    this.options = options;
  }

  /** Starts a new group of voters 1 to {@code voters}. */
  static RaftCluster of(int voters, long seed, RaftOptions options) {
    return of(voters, seed, options, 0);
  }

  static RaftCluster of(int voters, long seed, RaftOptions options, long assumedRoundTrip) {
    var cluster = new RaftCluster(seed, options);
    cluster.assumedRoundTrip = assumedRoundTrip;
    Membership members = Membership.of();
    for (long id = 1; id <= voters; id++) {
      members = members.withVoter(id);
    }
    cluster.invariants.founded(members);
    for (long id : members.voters()) {
      cluster.addNode(id, InitialStates.founder(members)).start();
    }
    return cluster;
  }

  RaftNode addNode(long id, RestoredState restoredState) {
    var node = new RaftNode(id, this, restoredState);
    nodes.put(id, node);
    return node;
  }

  RaftNode node(long id) {
    return nodes.get(id);
  }

  long now() {
    return now;
  }

  /** A token for a read, never reused, as the core requires. */
  long nextToken() {
    return ++tokens;
  }

  /** A random time between two bounds in nanoseconds. */
  long between(long least, long most) {
    return least + random.nextLong(most - least + 1);
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  void after(long delay, Runnable action) {
    events.add(new Event(now + delay, eventsSoFar++, action));
  }

  void runFor(long duration) {
    runUntil(() -> false, duration);
  }

  /** Runs until the condition is true, and returns false if that takes longer than a duration. */
  boolean runUntil(BooleanSupplier condition, long duration) {
    long end = now + duration;
    while (!condition.getAsBoolean()) {
      if (events.isEmpty() || events.peek().at() > end) {
        now = end;
        return false;
      }
      Event event = events.remove();
      now = event.at();
      event.action().run();
      invariants.checkLeases();
    }
    return true;
  }

  /** The running leader of the latest term. */
  Optional<RaftNode> leader() {
    return nodes.values().stream()
        .filter(RaftNode::leads)
        .max(Comparator.comparingLong(node -> node.status().term()));
  }

  RaftNode awaitLeader() {
    boolean elected = runUntil(() -> leader().isPresent(), 20_000 * MILLI);
    invariants.check(elected, "a leader is elected");
    return leader().orElseThrow();
  }
}
