package dev.kvorum.kvnode.raft.sim;

import static dev.kvorum.kvnode.raft.sim.RaftCluster.MILLI;
import static dev.kvorum.kvnode.raft.sim.RaftCluster.SHARD;

import dev.kvorum.kvnode.raft.Effects;
import dev.kvorum.kvnode.raft.Effects.IndexRange;
import dev.kvorum.kvnode.raft.Effects.Persist;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.raft.RestoredState;
import dev.kvorum.kvnode.raft.StartOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The driver of one core: carries out its effects with delays, has its own clock, and loses
 * unsynced state in a crash.
 */
final class RaftNode {

  private static final long TICK = 10 * MILLI;

  final long id;
  final RaftCluster cluster;
  final RaftDisk disk;
  final RaftSnapshots snapshots = new RaftSnapshots(this);
  private final RaftLiveness pulse = new RaftLiveness(this);

  /** The speed of its clock, and the clock's first value. */
  private final double clockRate;

  private final long clockOffset;

  long diskDelayMin = MILLI / 10;
  long diskDelayMax = MILLI;
  boolean running;

  /** Whether its disk is lost: the replica never comes back (safety rule 2). */
  boolean lost;

  private long pausedUntil;

  /** Counts starts: events from before a restart are dropped. */
  private int life;

  private RaftCore core;
  private List<Message> inbox = new ArrayList<>();
  private final Deque<IndexRange> toApply = new ArrayDeque<>();
  private Optional<Persist> underWay = Optional.empty();
  private boolean applying;

  /** The applied index of the state machine in memory. */
  private long applied;

  private RaftStatus status;

  RaftNode(long id, RaftCluster cluster, RestoredState restoredState) {
    this.id = id;
    this.cluster = cluster;
    disk = new RaftDisk(restoredState);
    long drift = cluster.options.clockDriftNanos() * 9 / 20;
    clockRate = 1 + (double) cluster.between(-drift, drift) / cluster.options.electionMinNanos();
    clockOffset = cluster.between(0, 1_000_000 * MILLI);
  }

  void start() {
    cluster.invariants.check(!lost, "a lost replica never comes back");
    running = true;
    life++;
    inbox = new ArrayList<>();
    toApply.clear();
    snapshots.forget();
    underWay = Optional.empty();
    applying = false;
    applied = disk.durableApplied();
    var startOptions = new StartOptions(clock(), cluster.random.nextLong());
    core = new RaftCore(SHARD, id, cluster.options, disk.restore(), startOptions);
    core.setRoundTrips(_ -> cluster.assumedRoundTrip);
    status = core.status();
    cluster.invariants.started(this);
    later(cluster.between(0, TICK), this::tick);
    later(cluster.between(0, TICK), pulse::begin);
  }

  /** Loses unsynced state; of a write that is under way any prefix may reach the disk. */
  void crash() {
    if (!running) {
      return;
    }
    running = false;
    life++;
    underWay.ifPresent(
        persist -> disk.write(persist, cluster.random.nextInt(persist.entries().size() + 3)));
    cluster.invariants.onDisk(this);
  }

  void wipe() {
    crash();
    lost = true;
  }

  void pauseFor(long duration) {
    pausedUntil = cluster.now() + duration;
  }

  /** A pause that the driver notices, and tells the core of before anything else. */
  void stallFor(long duration) {
    if (running && cluster.now() >= pausedUntil) {
      pauseFor(duration);
      long nanos = (long) (duration * clockRate);
      core.stalled(nanos);
      pulse.stalled(nanos);
    }
  }

  void resume() {
    pausedUntil = cluster.now();
  }

  boolean leads() {
    return running && status.leads();
  }

  boolean acceptsProposals() {
    return running && core.acceptsProposals();
  }

  /** The reason why the membership can't change to this one now. */
  Optional<String> refusal(Membership next) {
    return core.refusal(next);
  }

  RaftStatus status() {
    return status;
  }

  long applied() {
    return applied;
  }

  long clock() {
    return clockOffset + (long) (cluster.now() * clockRate);
  }

  boolean holdsLease() {
    return running && core.leaseUntilNanos() > clock();
  }

  boolean isOnlyMemberWithAllApplied() {
    return running && core.isOnlyMemberWithAllApplied();
  }

  /** Calls the core from outside, such as for a proposal, once the node is not paused. */
  void call(Consumer<RaftCore> verb) {
    later(
        0,
        () -> {
          core.tick(clock());
          verb.accept(core);
          act();
        });
  }

  void read() {
    long token = cluster.nextToken();
    call(
        raft -> {
          cluster.invariants.readBegins(token);
          raft.read(token);
        });
  }

  /**
   * Makes the applied index durable. A received snapshot replaces the old data only once the log on
   * disk begins with it.
   */
  void flush() {
    if (running && core.status().base() == disk.base().position().index()) {
      disk.flushed(applied);
    }
  }

  void compact() {
    call(
        raft -> {
          long upTo = Math.min(disk.durableApplied(), raft.status().persisted());
          boolean snapshotIsFirst = underWay.flatMap(Persist::snapshot).isPresent();
          if (upTo > raft.status().base() && upTo <= raft.status().applied() && !snapshotIsFirst) {
            disk.begin(raft.compact(upTo));
          }
        });
  }

  void deliver(Message message) {
    if (!running) {
      return;
    }
    inbox.add(message);
    if (inbox.size() == 1) {
      later(cluster.between(0, MILLI / 10), this::turn);
    }
  }

  /** Runs an action later, unless the node restarts; waits while it is paused. */
  void later(long delay, Runnable action) {
    int scheduledIn = life;
    cluster.after(
        delay,
        () -> {
          if (scheduledIn != life || !running) {
            return;
          }
          if (cluster.now() < pausedUntil) {
            later(pausedUntil - cluster.now(), action);
          } else {
            action.run();
          }
        });
  }

  int life() {
    return life;
  }

  void hear(long peer, int peersLife) {
    later(0, () -> pulse.hear(peer, peersLife));
  }

  boolean isQuiescent() {
    return running && core.isQuiescent();
  }

  /** Ticks the core unless it is quiescent. */
  private void tick() {
    if (!core.isQuiescent()) {
      turn();
    }
    later(TICK, this::tick);
  }

  private void turn() {
    List<Message> messages = inbox;
    inbox = new ArrayList<>();
    core.tick(clock());
    for (Message message : messages) {
      core.receive(message);
      if (message instanceof Message.SnapshotReply reply) {
        snapshots.replied(reply, core);
      }
    }
    act();
  }

  /** Carries out the core's effects. */
  void act() {
    Effects effects = core.effects();
    status = core.status();
    cluster.invariants.turned(this);
    effects.sendNow().forEach(cluster.network::send);
    effects.persist().ifPresent(this::persist);
    effects.apply().ifPresent(toApply::add);
    effects.reads().forEach(read -> cluster.invariants.readAnswered(read.token(), read.index()));
    effects.fetches().forEach(this::fetch);
    effects.snapshotsTo().forEach(snapshots::send);
    effects.chunks().forEach(snapshots::receive);
    if (!applying && !toApply.isEmpty()) {
      applying = true;
      later(cluster.between(0, MILLI), this::applyNext);
    }
  }

  private void persist(Persist persist) {
    cluster.invariants.check(underWay.isEmpty(), "one persist is under way at a time");
    underWay = Optional.of(persist);
    later(
        cluster.between(diskDelayMin, diskDelayMax),
        () -> {
          underWay = Optional.empty();
          disk.write(persist);
          cluster.invariants.onDisk(this);
          persist.sendAfterSync().forEach(cluster.network::send);
          core.persisted(persist.end());
          act();
        });
  }

  private void applyNext() {
    applying = false;
    if (toApply.isEmpty()) {
      return; // a snapshot was installed meanwhile
    }
    IndexRange range = toApply.remove();
    List<Entry> entries = core.cached(range, cluster.options.appendBytesMax());
    if (entries.isEmpty()) {
      entries = disk.read(range.first(), range.last(), cluster.options.appendBytesMax());
    }
    cluster.invariants.check(!entries.isEmpty(), "entries to apply are in memory or on disk");
    for (Entry entry : entries) {
      cluster.invariants.check(entry.index() == applied + 1, "entries are applied in order");
      cluster.invariants.applies(this, entry);
      applied = entry.index();
    }
    if (applied < range.last()) {
      toApply.addFirst(new IndexRange(applied + 1, range.last()));
    }
    core.applied(applied);
    act();
  }

  /** The state machine was restored from a snapshot. */
  void restored(long index) {
    applied = index;
  }

  /** Drops entries that wait to be applied, as a snapshot covers them. */
  void forgetToApply() {
    toApply.clear();
  }

  private void fetch(Effects.Fetch fetch) {
    later(
        cluster.between(0, 3 * MILLI),
        () -> {
          List<Entry> entries = disk.read(fetch.fromIndex(), Long.MAX_VALUE, fetch.bytesMax());
          later(
              cluster.between(0, 3 * MILLI),
              () -> {
                core.fetched(fetch, entries);
                act();
              });
        });
  }
}
