package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * Selects the replica of a shard that a request goes to: the one here or one on another node, and a
 * different one at the next attempt. Any thread.
 */
final class ReplicaSelector {

  private static final long LAST_ATTEMPT_NANOS = Duration.ofMillis(200).toNanos();

  /** Longer than an election normally takes. */
  private static final long FIRST_ATTEMPT_NANOS = Duration.ofSeconds(2).toNanos();

  private static final int DOUBLINGS_MAX = 10;

  private final NodeContext node;
  private final LongPredicate isSilent;
  private final DeadlineWatch watch;

  /** By shard, the node that a replica last named as leader. */
  private final Map<Long, Long> leaderHints = new ConcurrentHashMap<>();

  private final SlowReplicas slowReplicas;

  ReplicaSelector(NodeContext node, LongPredicate isSilent, DeadlineWatch watch) {
    this.node = node;
    this.isSilent = isSilent;
    this.watch = watch;
    slowReplicas = new SlowReplicas(node.clock());
    node.map().addListener(_ -> forgetRemovedShards());
  }

  /**
   * The deadline of one attempt. Until the end is near, half of the time or more stays for other
   * replicas: the first may wait for a leader in vain, as it is cut off or was removed from its
   * group. If there is much time, the first attempt gets little and each further one up to twice as
   * much, so that one is long enough if all replicas are slow.
   */
  long attemptUntil(long deadlineNanos, int attempt) {
    long now = node.clock().nanos();
    long left = deadlineNanos - now;
    long share = Math.min(left / 2, FIRST_ATTEMPT_NANOS << Math.min(attempt, DOUBLINGS_MAX));
    return now + Math.max(share, Math.min(left, LAST_ATTEMPT_NANOS));
  }

  /**
   * The replica here if it leads, otherwise the node that seems to lead; empty if none does. While
   * the replica here knows no leader, every other attempt goes to another replica: the one here may
   * have been removed from its group, or be cut off. That begins only after an election's time:
   * until then a frozen leader may not count as silent yet.
   */
  Optional<Shard> selectLeader(ShardDescriptor shard, int attempt) {
    Optional<LocalShard> here = placedHere(shard);
    if (here.isEmpty()) {
      return Optional.of(remote(shard, guessLeader(shard, shard.nodes(), attempt)));
    }
    RaftReplica replica = here.get().replica();
    if (replica.leads()) {
      return Optional.of(here.get());
    }
    long leader = replica.leader();
    OptionalLong at = leader == HardState.NOBODY ? OptionalLong.empty() : node.map().nodeOf(leader);
    if (at.isPresent()) {
      return Optional.of(remote(shard, at.getAsLong()));
    }
    List<Long> others = shard.nodesBesides(node.self());
    return attempt % 2 == 0 || others.isEmpty() || replica.hasJustLostLeader()
        ? Optional.empty()
        : Optional.of(remote(shard, guessLeader(shard, others, attempt / 2)));
  }

  /** As {@link #selectLeader}, but empty while no write may go to that node. */
  Optional<Shard> selectForWrite(ShardDescriptor shard, int attempt) {
    return selectLeader(shard, attempt)
        .filter(
            leader ->
                !(leader instanceof RemoteShard remote
                    && node.local().returningPeers().awaitsAnswerOf(remote.node())));
  }

  Clock clock() {
    return node.clock();
  }

  /** The replica here, if it knows the leader. */
  Optional<RaftReplica> follower(ShardDescriptor shard) {
    return placedHere(shard)
        .map(LocalShard::replica)
        .filter(here -> here.leader() != HardState.NOBODY);
  }

  /**
   * For a write that may be repeated: gives up on a leader when the replica here follows one on
   * another node. Without a replica here it gives up when the leader's node falls silent.
   */
  RemoteShard untilReplaced(ShardDescriptor shard, RemoteShard leader) {
    Optional<RaftReplica> here = placedHere(shard).map(LocalShard::replica);
    return here.isEmpty()
        ? untilSilent(leader)
        : leader.until(
            () -> node.map().nodeOf(here.get().leader()).orElse(leader.node()) != leader.node());
  }

  /**
   * Gives up on a silent leader once the follower here has left the shard: its log gets no more
   * entries, so it can't tell how a write has ended.
   */
  RemoteShard untilNobodyAnswers(RemoteShard leader, RaftReplica follower) {
    return leader.until(
        () ->
            isSilent.test(leader.node())
                && node.map()
                    .shard(follower.shard())
                    .flatMap(shard -> shard.place(follower.id()))
                    .isEmpty());
  }

  /** A node that is silent already is the last resort, and may still answer requests. */
  RemoteShard untilSilent(RemoteShard remote) {
    return isSilent.test(remote.node()) ? remote : remote.until(() -> isSilent.test(remote.node()));
  }

  /**
   * Passes over silent nodes. A write there would wait until its deadline and end as unknown, and
   * so would each later one, as no answer ever corrects the guess.
   */
  private long guessLeader(ShardDescriptor shard, List<Long> nodes, int turn) {
    Long hint = leaderHints.get(shard.id());
    return hint != null && !nodes.isEmpty() && !isSilent.test(hint)
        ? hint
        : next(nodes, turn, at -> !isSilent.test(at));
  }

  /**
   * The replica here, and another one at every other attempt: the one here may be behind the map,
   * and take long to catch up. It is left out while it has no state yet, waits for disk space, or
   * is sick.
   */
  Shard selectAny(ShardDescriptor shard, int attempt) {
    return selectAny(shard, attempt, (_, _) -> 0);
  }

  /**
   * @param preference the order in which other nodes are tried
   */
  Shard selectAny(ShardDescriptor shard, int attempt, Comparator<Long> preference) {
    Optional<LocalShard> here = placedHere(shard).filter(_ -> !avoids(shard, node.self(), attempt));
    boolean usable =
        here.isPresent()
            && here.get().hasState()
            && !here.get().replica().waitsForRoom()
            && !isSick(shard, node.self());
    if (usable && attempt % 2 == 0 && slowReplicas.mayAsk(shard.id(), node.self())) {
      return here.get();
    }
    List<Long> others =
        shard.nodesBesides(node.self()).stream()
            .filter(at -> !avoids(shard, at, attempt))
            .sorted(preference)
            .toList();
    if (here.isPresent() && others.isEmpty()) {
      return here.get();
    }
    List<Long> nodes = others.isEmpty() ? shard.nodes() : others;
    if (here.isPresent()
        && !usable
        && here.get().hasState()
        && attempt % (others.size() + 1) == others.size()
        && isSick(shard, node.self())) {
      return here.get(); // the others may be worse
    }
    long chosen =
        next(
            nodes,
            usable ? attempt / 2 : attempt,
            at -> !isSilent.test(at) && !isSick(shard, at) && slowReplicas.mayAsk(shard.id(), at));
    return untilSilent(remote(shard, chosen));
  }

  /** As {@link #selectAny}, but the leader if the replica here follows one that may serve reads. */
  Shard selectLeaderIfSound(ShardDescriptor shard) {
    long at =
        follower(shard).stream()
            .flatMapToLong(here -> node.map().nodeOf(here.leader()).stream())
            .findAny()
            .orElse(node.self());
    boolean isSound =
        at != node.self()
            && !shard.isSuspect(at)
            && !isSilent.test(at)
            && !isSick(shard, at)
            && slowReplicas.mayAsk(shard.id(), at);
    return isSound ? untilSilent(remote(shard, at)) : selectAny(shard, 0);
  }

  private boolean isSick(ShardDescriptor shard, long at) {
    NodeHealth health = node.local().health().of(at);
    return health.disk() != NodeHealth.Disk.OK
        || (!health.damaged().isEmpty() && health.rulesOut(shard.replicaOn(at).orElse(0)));
  }

  /**
   * A suspect gets a read only when all sound voters have failed their last one, and this request
   * has had an attempt for each. Otherwise one election would send a second's reads to the suspect.
   */
  private boolean avoids(ShardDescriptor shard, long at, int attempt) {
    if (!shard.isSuspect(at)) {
      return false;
    }
    List<Long> sound = shard.votingNodes().stream().filter(each -> !shard.isSuspect(each)).toList();
    return attempt < sound.size()
        || sound.stream().anyMatch(each -> !slowReplicas.isSlow(shard.id(), each));
  }

  /**
   * The first suitable node from this turn on, or else the one whose turn it is. A fenced shard has
   * none, so its requests reach nobody.
   */
  private static long next(List<Long> nodes, int turn, LongPredicate isSuitable) {
    for (int i = 0; i < nodes.size(); i++) {
      long next = nodes.get((turn + i) % nodes.size());
      if (isSuitable.test(next)) {
        return next;
      }
    }
    return nodes.isEmpty() ? Operation.NOWHERE : nodes.get(turn % nodes.size());
  }

  /** Records whether a replica answered a read in time. */
  void answered(ShardDescriptor shard, Shard asked, boolean inTime) {
    long at = asked instanceof RemoteShard remote ? remote.node() : node.self();
    if (inTime) {
      slowReplicas.answered(shard.id(), at);
    } else {
      slowReplicas.timedOut(shard.id(), at);
    }
  }

  /**
   * Records which node leads according to a replica, or that the replica knows no leader.
   *
   * @return whether to send the request to that node at once; not if a replica here will soon know
   *     the leader
   */
  boolean learn(ShardDescriptor shard, OptionalLong leader) {
    boolean another = leader.isPresent() && leader.getAsLong() != node.self();
    setLeaderHint(shard.id(), another ? leader : OptionalLong.empty());
    Optional<LocalShard> here = placedHere(shard);
    // A quiescent follower doesn't know that its leader's replica was closed.
    here.map(LocalShard::replica)
        .filter(replica -> replica.status().quiet())
        .ifPresent(RaftReplica::probe);
    return another && here.isEmpty();
  }

  /** Forgets the leader of a shard, as that node doesn't answer for it. */
  void forget(ShardDescriptor shard) {
    setLeaderHint(shard.id(), OptionalLong.empty());
  }

  private void forgetRemovedShards() {
    leaderHints.keySet().removeIf(shard -> node.map().shard(shard).isEmpty());
    slowReplicas.retain(
        (shard, at) ->
            node.map().shard(shard).filter(known -> known.nodes().contains(at)).isPresent());
  }

  private void setLeaderHint(long shard, OptionalLong leader) {
    if (leader.isPresent()) {
      leaderHints.put(shard, leader.getAsLong());
    } else {
      leaderHints.remove(shard);
    }
  }

  /** A replica that the map no longer has may stay open for long, and hears no leader any more. */
  Optional<LocalShard> placedHere(ShardDescriptor shard) {
    return node.local()
        .shard(shard.id())
        .filter(here -> shard.place(here.replica().id()).isPresent());
  }

  private RemoteShard remote(ShardDescriptor shard, long at) {
    return new RemoteShard(shard.id(), at, node.peers(), watch, node.clock());
  }
}
