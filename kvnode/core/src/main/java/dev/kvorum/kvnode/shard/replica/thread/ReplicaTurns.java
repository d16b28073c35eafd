package dev.kvorum.kvnode.shard.replica.thread;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Gives the replicas of a thread their turns: first all of them decide, so that their messages and
 * log writes leave together, then all apply. Used on the replica thread, except {@link #add}.
 */
public final class ReplicaTurns {

  /** Work that keeps the thread from its messages for longer is a stall from there on. */
  private static final long STALL_NANOS = Duration.ofMillis(100).toNanos();

  private final Clock clock;
  private final List<RaftReplica> replicas = new CopyOnWriteArrayList<>();
  private final Set<RaftReplica> ticking = new LinkedHashSet<>();

  /** Replicas that need a turn at a certain time, in a defined order. */
  private final Map<RaftReplica, Long> wakeAtNanos = new LinkedHashMap<>();

  private final List<RaftReplica> turned = new ArrayList<>();
  private final Set<RaftReplica> turnedSinceTick = new HashSet<>();
  private int visited;

  private int requestsOfLastWoken;

  /** The replicas know of the present work's stall up to this time. */
  private long stallsFromNanos;

  public ReplicaTurns(Clock clock) {
    this.clock = clock;
  }

  /** Thread-safe. */
  public void add(RaftReplica replica) {
    replicas.add(replica);
  }

  /** A replica that is already woken still gets that turn, and does nothing in it. */
  public void remove(RaftReplica replica) {
    replicas.remove(replica);
    ticking.remove(replica);
    wakeAtNanos.remove(replica);
  }

  public List<RaftReplica> replicas() {
    return replicas;
  }

  /** Whether no replica needs the next tick. */
  boolean areAtRest() {
    return ticking.isEmpty();
  }

  public void give(Collection<RaftReplica> these) {
    beginWork();
    these.forEach(this::decide);
    finish(these);
  }

  /** Runs other work of the thread, which may stall the replicas as a turn does. */
  void runBetween(Runnable work) {
    beginWork();
    work.run();
    reportStall();
  }

  /**
   * Gives turns to the woken replicas, including those that are woken meanwhile, and returns how
   * many. A replica that is woken again may decide twice before it applies. The number is limited
   * to that of all replicas. Otherwise busy replicas wake each other for ever, and the idle ones
   * miss heartbeats.
   */
  int giveWoken(Queue<RaftReplica> woken) {
    beginWork();
    requestsOfLastWoken = 0;
    // At least one: a replica may have been woken before it was removed as the last.
    for (int most = Math.max(1, replicas.size()); most > 0; most--) {
      RaftReplica replica = woken.poll();
      if (replica == null) {
        break;
      }
      requestsOfLastWoken += replica.queued();
      decide(replica);
      turned.add(replica);
      turnedSinceTick.add(replica);
    }
    finish(turned);
    int given = turned.size();
    turned.clear();
    return given;
  }

  /** The requests that have waited at the replicas of the last {@link #giveWoken}. */
  int requestsOfLastWoken() {
    return requestsOfLastWoken;
  }

  /**
   * The replicas that get a turn at a tick: those that are not quiescent or have asked for this
   * time, and one of all replicas in rotation. So work that depends on neither messages nor
   * requests, like compaction, is done for all. A tick costs no more for hundreds of quiescent
   * replicas than for one.
   */
  public Collection<RaftReplica> ofTick(long nowNanos) {
    Set<RaftReplica> now = new LinkedHashSet<>(ticking);
    now.removeAll(turnedSinceTick); // each turn checks the timers
    turnedSinceTick.clear();
    wakeAtNanos.forEach(
        (replica, wakeAt) -> {
          if (nowNanos - wakeAt >= 0) {
            now.add(replica);
          }
        });
    if (!replicas.isEmpty()) {
      visited = (visited + 1) % replicas.size();
      now.add(replicas.get(visited));
    }
    return now;
  }

  private void decide(RaftReplica replica) {
    replica.doWork();
    reportStall();
  }

  private void beginWork() {
    stallsFromNanos = clock.nanos() + STALL_NANOS;
  }

  /** At most once in a tick's time, as it visits all replicas. */
  private void reportStall() {
    long nanos = clock.nanos() - stallsFromNanos;
    if (nanos >= ReplicaThread.TICK_NANOS) {
      stallsFromNanos += nanos;
      replicas.forEach(replica -> replica.stalled(nanos));
    }
  }

  /** Applies, and notes which replicas need the next tick or a later one. */
  private void finish(Collection<RaftReplica> these) {
    these.forEach(RaftReplica::apply);
    reportStall();
    for (RaftReplica replica : these) {
      if (replica.wantsTicks()) {
        ticking.add(replica);
      } else {
        ticking.remove(replica);
      }
      OptionalLong wakeAt = replica.wakeAtNanos();
      if (wakeAt.isPresent()) {
        wakeAtNanos.put(replica, wakeAt.getAsLong());
      } else {
        wakeAtNanos.remove(replica);
      }
    }
  }
}
