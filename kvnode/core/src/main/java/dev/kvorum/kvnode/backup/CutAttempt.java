package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.replica.WriteHold;
import dev.kvorum.kvnode.shard.replica.WriteHold.Purpose;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/**
 * One attempt to take views of all shards of some keyspaces at one moment. It uses no clock for
 * that:
 *
 * <ol>
 *   <li>Each leader proposes nothing more, applies its whole log, and takes a view.
 *   <li>When the last view is taken, at the moment T, each leader is asked to confirm. It does so
 *       if it has held all the time, and if a majority follows it in a round that begins after T.
 * </ol>
 *
 * <p>A view has only entries that were committed before T. No other entry of its shard was: its
 * leader has proposed none, and a leader of a later term would have needed a vote of that majority.
 * So the views together have exactly what was committed at T (safety rule B1).
 */
final class CutAttempt {

  /** The last bits of a cut's id count its attempts. */
  static final int ATTEMPT_BITS = 3;

  private static final long CONFIRM_NANOS = Duration.ofSeconds(1).toNanos();

  private final long id;
  private final Purpose purpose;
  private final NodeContext node;
  private final CutRequestSender calls;
  private final LeaderSearch search;
  private final Map<Long, Long> leaders = new TreeMap<>();
  private final Map<Long, CutReply.Held> held = new TreeMap<>();

  CutAttempt(long id, Purpose purpose, NodeContext node, CutRequestSender calls) {
    this.id = id;
    this.node = node;
    this.calls = calls;
    this.purpose = purpose;
    search = new LeaderSearch(node, calls, purpose);
  }

  static boolean isLaterAttempt(long cut, long other) {
    return cut >>> ATTEMPT_BITS == other >>> ATTEMPT_BITS && cut > other;
  }

  /**
   * @throws CutRefusedException if the attempt is void
   */
  Cut run(ClusterState state, KeyspaceSelection selection) {
    List<Keyspace> keyspaces = selection.taken();
    Map<Long, Long> owners =
        search.find(
            keyspaces.stream()
                .filter(keyspace -> !keyspace.isLeaderless())
                .flatMap(keyspace -> state.shardsOf(keyspace.name()).stream())
                .toList());
    long atMillis = node.clock().wallMillis();
    try {
      hold(owners, atMillis);
      hold(search.find(splitOff(state)), atMillis);
      List<CutKeyspace> tiled =
          keyspaces.stream()
              .map(
                  keyspace ->
                      keyspace.isLeaderless() ? leaderless(keyspace, state) : tile(keyspace, state))
              .toList();
      long pauseMicros = TimeUnit.NANOSECONDS.toMicros(confirm());
      tiled.stream().filter(keyspace -> !keyspace.isLeaderless()).forEach(this::resolveLocks);
      return new Cut(
          HexFormat.of().toHexDigits(id),
          state.clusterId().toString(),
          atMillis,
          pauseMicros,
          tiled,
          selection.leftOut(),
          KeyspaceSelection.all(state, KeyspaceSelection.Modes.ALL).idsByName());
    } catch (CutRefusedException e) {
      release();
      throw e;
    }
  }

  /** Whether a leader may have held its writes for this attempt. */
  boolean mayHavePausedWrites() {
    return !leaders.isEmpty();
  }

  /** Ends the holds, and closes the views. */
  void release() {
    var release = new CutRequest.Release(id);
    calls.send(
        leaders.values().stream()
            .distinct()
            .map(leader -> new CutRequestSender.Call(leader, release))
            .toList(),
        WriteHold.NANOS_MAX);
  }

  private void hold(Map<Long, Long> leaderOfShard, long atMillis) {
    leaders.putAll(leaderOfShard);
    held.putAll(
        ask(
            leaderOfShard,
            shard -> new CutRequest.Hold(id, shard, atMillis, purpose),
            CutReply.Held.class,
            WriteHold.NANOS_MAX));
  }

  /** The children of splits that their parents have applied, and that the map has only as plans. */
  private List<ShardDescriptor> splitOff(ClusterState state) {
    List<ShardDescriptor> children = new ArrayList<>();
    held.forEach(
        (shard, view) -> {
          ShardDescriptor parent = state.shard(shard).orElseThrow();
          if (parent.change() instanceof ShardChange.Split(long _, long child)
              && view.shard().to() < parent.range().to()) {
            state.shard(child).ifPresent(children::add);
          }
        });
    return children;
  }

  /** No leader can hold its writes, so it has no view: {@link LeaderlessReader} reads its rows. */
  private static CutKeyspace leaderless(Keyspace keyspace, ClusterState state) {
    if (keyspace.settings().closed()
        || state.shardsOf(keyspace.name()).stream().anyMatch(shard -> shard.settings().closed())) {
      throw new CutRefusedException(
          CutRefusedException.Reason.UNAVAILABLE,
          "keyspace %s is being dropped or replaced".formatted(keyspace.name()));
    }
    return CutKeyspace.of(
        keyspace, List.of(CutShard.ofLeaderless(Long.toString(keyspace.id()), 0)));
  }

  /**
   * Each hash belongs to exactly one view. A frozen shard that another has absorbed is left out.
   */
  private CutKeyspace tile(Keyspace keyspace, ClusterState state) {
    var coverage = new HashRangeCoverage();
    List<CutShard> shards = new ArrayList<>();
    List<CutReply.Held> views =
        state
            .allShardsOf(keyspace.name())
            .flatMap(shard -> Optional.ofNullable(held.get(shard.id())).stream())
            .sorted(Comparator.comparing(CutReply.Held::frozen))
            .toList();
    for (CutReply.Held view : views) {
      List<HashRange> own = coverage.claim(view.shard().range());
      if (own.equals(List.of(view.shard().range()))) {
        shards.add(view.shard());
      } else if (!own.isEmpty() || !view.frozen()) {
        throw reshaped(keyspace);
      }
    }
    if (!coverage.gaps().isEmpty()) {
      throw reshaped(keyspace);
    }
    return CutKeyspace.of(keyspace, shards);
  }

  private static CutRefusedException reshaped(Keyspace keyspace) {
    return new CutRefusedException(
        CutRefusedException.Reason.UNAVAILABLE,
        "shards of keyspace %s were split or merged meanwhile".formatted(keyspace.name()));
  }

  /** Returns the longest hold. */
  private long confirm() {
    return ask(
            leaders,
            shard ->
                new CutRequest.Confirm(
                    id, shard, Objects.requireNonNull(held.get(shard)).shard().term()),
            CutReply.Confirmed.class,
            CONFIRM_NANOS)
        .values()
        .stream()
        .mapToLong(CutReply.Confirmed::heldNanos)
        .max()
        .orElse(0);
  }

  /**
   * Lets the views have the prepared writes that a decision in the cut commits (safety rule T11).
   */
  private void resolveLocks(CutKeyspace keyspace) {
    Map<Long, List<AttemptId>> open = new TreeMap<>();
    Map<Long, List<AttemptId>> byHome = new TreeMap<>();
    for (CutShard shard : keyspace.shards()) {
      long shardId = Long.parseLong(shard.id());
      List<AttemptId> attempts = Objects.requireNonNull(held.get(shardId)).openAttempts();
      if (!attempts.isEmpty()) {
        open.put(shardId, attempts);
      }
    }
    open.values().stream()
        .flatMap(List::stream)
        .distinct()
        .forEach(
            attempt ->
                byHome
                    .computeIfAbsent(homeOf(attempt, keyspace), _ -> new ArrayList<>())
                    .add(attempt));
    Map<AttemptId, Tickets> decided = new TreeMap<>();
    ask(
            byHome,
            (shard, attempts) -> new CutRequest.GetDecisions(id, shard, attempts),
            CutReply.Decisions.class)
        .forEach(reply -> decided.putAll(reply.tickets()));
    ask(
        open,
        (shard, attempts) -> new CutRequest.SetCommits(id, shard, decisionsOf(attempts, decided)),
        CutReply.Done.class);
  }

  private static long homeOf(AttemptId attempt, CutKeyspace keyspace) {
    return keyspace.shards().stream()
        .filter(shard -> shard.range().contains(attempt.homeHash()))
        .mapToLong(shard -> Long.parseLong(shard.id()))
        .findFirst()
        .orElseThrow();
  }

  private static CutReply.Decisions decisionsOf(
      List<AttemptId> attempts, Map<AttemptId, Tickets> decided) {
    Map<AttemptId, Tickets> some = new TreeMap<>(decided);
    some.keySet().retainAll(Set.copyOf(attempts));
    return new CutReply.Decisions(some);
  }

  /** Asks the views of some shards, each about its attempts. */
  private <T extends CutReply> Collection<T> ask(
      Map<Long, List<AttemptId>> byShard,
      BiFunction<Long, List<AttemptId>, CutRequest> request,
      Class<T> expected) {
    Map<Long, Long> asked = new TreeMap<>(leaders);
    asked.keySet().retainAll(byShard.keySet());
    return ask(
            asked,
            shard -> request.apply(shard, Objects.requireNonNull(byShard.get(shard))),
            expected,
            CONFIRM_NANOS)
        .values();
  }

  /** Asks the leaders of some shards; all must give the expected reply. */
  private <T extends CutReply> Map<Long, T> ask(
      Map<Long, Long> leaderOfShard,
      LongFunction<CutRequest> request,
      Class<T> expected,
      long timeoutNanos) {
    List<CutRequestSender.Call> asked = new ArrayList<>();
    leaderOfShard.forEach(
        (shard, leader) -> asked.add(new CutRequestSender.Call(leader, request.apply(shard))));
    Iterator<CutReply> replies = calls.send(asked, timeoutNanos).iterator();
    Map<Long, T> answers = new TreeMap<>();
    for (long shard : leaderOfShard.keySet()) {
      CutReply reply = replies.next();
      if (!expected.isInstance(reply)) {
        throw refusal(shard, reply);
      }
      answers.put(shard, expected.cast(reply));
    }
    return answers;
  }

  static CutRefusedException refusal(long shard, CutReply reply) {
    return switch (reply) {
      case CutReply.InUse _ ->
          new CutRefusedException(
              CutRefusedException.Reason.IN_USE, "another backup is reading shard " + shard);
      case CutReply.Failed(String why) -> CutRefusedException.unavailable(shard, why);
      default -> CutRefusedException.unavailable(shard, "its leader has just changed");
    };
  }
}
