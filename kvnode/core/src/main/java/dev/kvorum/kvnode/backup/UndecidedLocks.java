package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.Recoveries;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardTiles;
import dev.kvorum.kvnode.shard.machine.PartitionLocks;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.replica.WriteHold;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds the prepared writes whose outcome nobody knows after the loss of shards (safety rule D6).
 * These are the locks of serving shards whose home is fenced, and all locks of the chosen
 * survivors, unless a decision that their home or its survivor has settles them.
 */
record UndecidedLocks(
    NodeContext node, CutRequestSender calls, ClusterState state, Keyspace keyspace) {

  private static final long REPLY_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * @throws CutRefusedException if a shard or a survivor doesn't answer
   */
  LockPage page(String cursor) {
    List<HashRange> homes =
        state.fencedShardsOf(keyspace.name()).stream().map(ShardDescriptor::range).toList();
    if (homes.isEmpty() || keyspace.isLeaderless()) {
      return LockPage.lastOf(HashRange.ALL, List.of());
    }
    ShardTiles tiles = ShardTiles.of(state.shardsOf(keyspace.name()));
    ShardDescriptor shard = tiles.at(LockPage.hashOf(cursor));
    LockPage all =
        ask(
                shard,
                new CutRequest.ReadLocks(shard.id(), cursor, homes),
                source -> new RecoveryRequest.ReadLocks(source, shard.range(), cursor),
                CutReply.Page.class)
            .map(page -> LockPage.decode(page.encoded()))
            .orElseGet(() -> LockPage.lastOf(shard.range(), List.of()));
    Map<AttemptId, Tickets> decided = new HashMap<>();
    all.locks().stream()
        .map(PartitionLocks::attempt)
        .distinct()
        .collect(
            Collectors.groupingBy(
                attempt -> tiles.at(attempt.homeHash()), LinkedHashMap::new, Collectors.toList()))
        .forEach((home, attempts) -> decided.putAll(decidedAt(home, attempts)));
    return new LockPage(
        all.locks().stream().filter(lock -> !isSettled(lock, shard, decided)).toList(), all.next());
  }

  /**
   * A commit applies only the locks with its tickets. A deposed leader may have given its lock
   * another ticket than the lost replicas did, so the survivor's successor would drop that write.
   */
  private static boolean isSettled(
      PartitionLocks lock, ShardDescriptor holder, Map<AttemptId, Tickets> decided) {
    Tickets tickets = decided.get(lock.attempt());
    return tickets != null
        && (!holder.phase().isFenced()
            || tickets.size() == 0
            || tickets.commits(lock.hash(), lock.ticket()));
  }

  /**
   * The abort of a survivor proves nothing: a deposed leader may have logged it, while the lost
   * replicas have committed the attempt.
   */
  private Map<AttemptId, Tickets> decidedAt(ShardDescriptor home, List<AttemptId> attempts) {
    return ask(
            home,
            new CutRequest.ForRecovery(new RecoveryRequest.AskLeader(home.id(), attempts)),
            source -> new RecoveryRequest.AskSurvivor(source, attempts),
            CutReply.Decisions.class)
        .stream()
        .flatMap(decisions -> decisions.tickets().entrySet().stream())
        .filter(each -> !home.phase().isFenced() || each.getValue().size() > 0)
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Empty for a fenced shard that goes on without a survivor. */
  private <R extends CutReply> Optional<R> ask(
      ShardDescriptor shard,
      CutRequest ofLeader,
      Function<Recoveries.Source, RecoveryRequest> ofSurvivor,
      Class<R> expected) {
    Recoveries recoveries = state.recoveries();
    Optional<CutRequestSender.Call> call =
        shard.phase().isFenced()
            ? recoveries
                .sourceOf(shard)
                .map(source -> ofSurvivor.apply(source).to(recoveries.survivorOf(source).node()))
            : Optional.of(new CutRequestSender.Call(leaderOf(shard), ofLeader));
    Optional<CutReply> reply = call.map(one -> calls.send(List.of(one), REPLY_NANOS).getFirst());
    if (reply.isPresent() && !expected.isInstance(reply.get())) {
      throw CutAttempt.refusal(shard.id(), reply.get());
    }
    return reply.map(expected::cast);
  }

  private long leaderOf(ShardDescriptor shard) {
    return Objects.requireNonNull(
        new LeaderSearch(node, calls, WriteHold.Purpose.BACKUP)
            .find(List.of(shard))
            .get(shard.id()));
  }
}
