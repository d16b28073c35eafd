package dev.kvorum.kvnode.shard.replica.event;

import static java.util.stream.Collectors.joining;

import dev.kvorum.kvnode.clock.AbsenceWatch;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.raft.LeadershipReason;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.text.TimeText;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Logs what happens to the shards of a node, one line for each event; {@code
 * docs/reference/logs.md} explains the lines. It keeps the last events, also those that the log
 * leaves out. Thread-safe.
 */
public final class EventLog implements AbsenceWatch.Listener {

  private static final System.Logger LOG = System.getLogger(EventLog.class.getName());

  /** The operation that a replica waits for when the disk is slow. */
  enum DiskOperation {
    /** The log is written and synced. */
    LOG_WRITE,
    /** The engine makes room for further writes. */
    ENGINE_FLUSH
  }

  /**
   * A request that was in the store for long.
   *
   * @param hash of its key, which finds the shard
   * @param stages as one word; empty unless it was traced
   */
  public record SlowRequest(
      String user,
      String operation,
      String keyspace,
      int hash,
      int status,
      long nanos,
      String stages) {}

  private final Clock clock;
  private final ClusterMap map;
  private final LogLimit limit;
  private final RecentEvents recent = new RecentEvents();
  private final Map<DiskOperation, DiskStall> stalls = new ConcurrentHashMap<>();

  /**
   * @param map knows the nodes of replicas
   */
  public EventLog(Clock clock, ClusterMap map) {
    this.clock = clock;
    this.map = map;
    limit = new LogLimit(LOG, clock.nanos());
  }

  public RecentEvents recent() {
    return recent;
  }

  /** Called at every tick. */
  public void tick(long nowNanos) {
    limit.tick(nowNanos);
  }

  void leaderElected(long shard, long term, LeadershipReason reason) {
    if (!isLeaderless(shard)) {
      log(LogEvent.LEADER_ELECTED, shard, term, " reason=" + word(reason));
    }
  }

  /**
   * @param term in which it led
   */
  void leaderSteppedDown(long shard, long term, LeadershipReason reason) {
    if (!isLeaderless(shard)) {
      log(LogEvent.LEADER_STEPPED_DOWN, shard, term, " reason=" + word(reason));
    }
  }

  /** There each replica leads a group of its own, which says nothing to people. */
  private boolean isLeaderless(long shard) {
    return map.shard(shard).filter(found -> map.isLeaderless(found.keyspace())).isPresent();
  }

  void membershipChanged(long shard, long term, Membership before, Membership now) {
    log(
        LogEvent.MEMBERSHIP_CHANGED,
        shard,
        term,
        changed("added", now.all(), replica -> !before.contains(replica))
            + changed("promoted", now.voters(), before.learners()::contains)
            + changed("removed", before.all(), replica -> !now.contains(replica))
            + " voters="
            + nodes(now.voters()));
  }

  /**
   * @param to the replica that has received it
   */
  public void snapshotSent(long shard, long term, long to, long bytes, long nanos) {
    log(LogEvent.SNAPSHOT_SENT, shard, term, " to=" + node(to) + size(bytes, nanos));
  }

  /**
   * @param from the replica that has sent it
   * @param nanos since the first part of it arrived
   */
  public void snapshotInstalled(long shard, long term, long from, long bytes, long nanos) {
    log(LogEvent.SNAPSHOT_INSTALLED, shard, term, " from=" + node(from) + size(bytes, nanos));
  }

  public void shardSplit(long shard, long term, long child) {
    log(LogEvent.SHARD_SPLIT, shard, term, " child=" + child);
  }

  /**
   * @param absorbed the shard whose keys belong to {@code shard} from now on
   */
  public void shardMerged(long shard, long term, long absorbed) {
    log(LogEvent.SHARD_MERGED, shard, term, " absorbed=" + absorbed);
  }

  /**
   * Called at every tick of a long wait, by all shards that wait.
   *
   * @param nanos that the operation has taken so far
   */
  void slowDisk(long shard, DiskOperation operation, long nanos) {
    long now = clock.nanos();
    if (stalls.computeIfAbsent(operation, _ -> new DiskStall()).isDue(nanos, now)) {
      log(LogEvent.SLOW_DISK, " shard=" + shard + " operation=" + word(operation) + millis(nanos));
    }
  }

  /**
   * Traced requests have a limit of their own. Otherwise those that were under way when the first
   * was logged use it up. Requests beyond the limit aren't kept: they would push out all events.
   *
   * @return whether it was logged
   */
  public boolean slowRequest(SlowRequest request) {
    String fields =
        (" operation=" + request.operation())
            + map.locate(request.keyspace(), request.hash())
                .map(shard -> " keyspace=" + request.keyspace() + " shard=" + shard.id())
                .orElse("") // an unknown name may be a misplaced key
            + (" status=" + request.status() + millis(request.nanos()))
            + (" user=" + request.user());
    long now = clock.nanos();
    boolean isLogged =
        request.stages().isEmpty()
            ? limit.log(LogEvent.SLOW_REQUEST, now, () -> fields)
            : limit.log(
                LogEvent.TRACED_SLOW_REQUEST, now, () -> fields + " stages=" + request.stages());
    if (isLogged) {
      recent.add(now, LogEvent.SLOW_REQUEST.kind(), fields);
    }
    return isLogged;
  }

  /**
   * @param millis how far the clock was set forward, or back if negative
   */
  @Override
  public void clockJump(long millis) {
    log(LogEvent.CLOCK_JUMP, " millis=" + millis);
  }

  /**
   * @param sign one word for what has shown the absence
   */
  @Override
  public void wasAway(long millis, String sign) {
    log(LogEvent.WAS_AWAY, " millis=" + millis + " sign=" + sign);
  }

  /**
   * @param millis how far this node's clock is ahead of the majority's, or behind if negative
   */
  public void wrongDate(long millis) {
    log(LogEvent.WRONG_DATE, " millis=" + millis);
  }

  public void noAgreedDate() {
    log(LogEvent.NO_AGREED_DATE, "");
  }

  /**
   * @param millis the length of the outage
   */
  public void outageUndecided(long shard, long millis) {
    log(LogEvent.OUTAGE_UNDECIDED, " shard=" + shard + " millis=" + millis);
  }

  /**
   * @param fromMillis the date at which the outage began
   */
  public void outageCounted(long shard, long fromMillis, long millis) {
    String dates =
        " from=" + TimeText.date(fromMillis) + " to=" + TimeText.date(fromMillis + millis);
    log(LogEvent.OUTAGE_COUNTED, " shard=" + shard + dates + " millis=" + millis);
  }

  public void nodeSilent(long node) {
    log(LogEvent.NODE_SILENT, " node=" + PeerIdentity.name(node));
  }

  /**
   * @param nanos for which it was silent
   */
  public void nodeBack(long node, long nanos) {
    log(LogEvent.NODE_BACK, " node=" + PeerIdentity.name(node) + millis(nanos));
  }

  /**
   * @param suspects the nodes whose replicas differ from the others, or can't be read
   */
  public void replicasDiffer(long shard, Collection<Long> suspects) {
    String nodes = suspects.stream().map(PeerIdentity::name).collect(joining(","));
    log(LogEvent.REPLICAS_DIFFER, " shard=" + shard + " suspects=" + nodes);
  }

  public void replicaDamaged(long shard) {
    log(LogEvent.REPLICA_DAMAGED, " shard=" + shard);
  }

  public void replicaRebuilt(long shard) {
    log(LogEvent.REPLICA_REBUILT, " shard=" + shard);
  }

  private void log(LogEvent event, long shard, long term, String more) {
    log(event, " shard=" + shard + " term=" + term + more);
  }

  private void log(LogEvent event, String fields) {
    long now = clock.nanos();
    recent.add(now, event.kind(), fields);
    limit.log(event, now, () -> fields);
  }

  private static String size(long bytes, long nanos) {
    return " bytes=" + bytes + millis(nanos);
  }

  private static String millis(long nanos) {
    return " millis=" + nanos / 1_000_000;
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Names the replicas that a change is about; empty if there are none. */
  private String changed(String how, Collection<Long> replicas, Predicate<Long> isMeant) {
    List<Long> meant = replicas.stream().filter(isMeant).toList();
    return meant.isEmpty() ? "" : " " + how + "=" + nodes(meant);
  }

  private String nodes(Collection<Long> replicas) {
    return replicas.stream().map(this::node).collect(joining(","));
  }

  /** The id of a replica's node. */
  private String node(long replica) {
    return map.nodeOf(replica).stream().mapToObj(PeerIdentity::name).findFirst().orElse("unknown");
  }
}
