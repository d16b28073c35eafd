package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.sim.SimContext;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The keys of a leaderless keyspace. Clients use a few at a time and then others, so that each key
 * also rests: a lost write or a deleted value that comes back is not overwritten at once.
 */
final class LeaderlessKeys {

  private static final int AT_A_TIME = 2;
  private static final long USED_NANOS = SECOND;

  /** Older keys are used as well, but seldom. */
  private static final int OLDER_ONE_IN = 8;

  private final SimContext context;
  private final SplittableRandom random;
  private final TreeSet<String> withMajorities = new TreeSet<>();
  private final TreeSet<String> withOne = new TreeSet<>();
  private final Deque<String> shortLived = new ArrayDeque<>();

  LeaderlessKeys(SimContext context, SplittableRandom random) {
    this.context = context;
    this.random = random;
  }

  /** A key that is only used with majorities. */
  String withMajority() {
    return next("q", withMajorities);
  }

  /** A new key that is used with majorities, and deleted soon. */
  String shortLived() {
    String key = "s" + withMajorities.size();
    withMajorities.add(key);
    shortLived.add(key);
    return key;
  }

  String toDelete() {
    return shortLived.isEmpty() || random.nextInt(3) == 0 ? withMajority() : shortLived.remove();
  }

  /** Keys that are used with majorities and follow each other. */
  List<String> neighbors() {
    long time = someTime();
    return IntStream.range(0, AT_A_TIME).mapToObj(each -> "q" + time + "-" + each).toList();
  }

  /** A key that single replicas take writes for. */
  String withOneReplica() {
    return next("o", withOne);
  }

  Collection<String> withMajorities() {
    return withMajorities;
  }

  Collection<String> withOne() {
    return withOne;
  }

  private long someTime() {
    long nanos =
        context.scenario().skipsTime()
            ? context.events().simulatedNanos()
            : Math.min(context.now(), context.scenario().nanos());
    long newest = nanos / USED_NANOS;
    return random.nextInt(OLDER_ONE_IN) == 0 ? random.nextLong(newest + 1) : newest;
  }

  private String next(String prefix, TreeSet<String> used) {
    String key = prefix + someTime() + "-" + random.nextInt(AT_A_TIME);
    used.add(key);
    return key;
  }
}
