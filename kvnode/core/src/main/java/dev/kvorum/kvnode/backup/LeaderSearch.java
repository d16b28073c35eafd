package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.WriteHold;
import dev.kvorum.kvnode.shard.replica.WriteHold.Purpose;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Finds the leaders of shards before any of them holds its writes. Otherwise one shard without a
 * leader would pause all others.
 */
final class LeaderSearch {

  private static final int ROUNDS = 4;
  private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

  private final NodeContext node;
  private final CutRequestSender calls;

  private final Purpose purpose;

  LeaderSearch(NodeContext node, CutRequestSender calls, Purpose purpose) {
    this.purpose = purpose;
    this.node = node;
    this.calls = calls;
  }

  /**
   * Returns the node that leads each shard, by the shard's id.
   *
   * @throws CutRefusedException if one is not found
   */
  Map<Long, Long> find(List<ShardDescriptor> shards) {
    Map<Long, Long> leaders = new TreeMap<>();
    Map<Long, Long> hints = new HashMap<>();
    Map<Long, String> failures = new HashMap<>();
    List<ShardDescriptor> missing = shards;
    for (int round = 0; round < ROUNDS && !missing.isEmpty(); round++) {
      if (round > 1) {
        node.clock().sleepNanos(this, PAUSE_NANOS);
      }
      List<CutRequestSender.Call> asked = new ArrayList<>();
      for (ShardDescriptor shard : missing) {
        long target = Optional.ofNullable(hints.remove(shard.id())).orElse(candidate(shard, round));
        asked.add(
            new CutRequestSender.Call(target, new CutRequest.FindLeader(shard.id(), purpose)));
      }
      List<CutReply> replies = calls.send(asked, WriteHold.NANOS_MAX);
      for (int i = 0; i < replies.size(); i++) {
        long shard = missing.get(i).id();
        switch (replies.get(i)) {
          case CutReply.Done _ -> leaders.put(shard, asked.get(i).node());
          case CutReply.NotLeader(OptionalLong leader) ->
              leader.ifPresent(hint -> hints.put(shard, hint));
          case CutReply.Failed(String why) -> failures.put(shard, " (" + why + ")");
          case CutReply.InUse _ ->
              throw new CutRefusedException(
                  CutRefusedException.Reason.IN_USE,
                  "shard " + shard + " has just served a snapshot");
          default -> throw new IllegalStateException("no reply to a search: " + replies.get(i));
        }
      }
      missing = missing.stream().filter(shard -> !leaders.containsKey(shard.id())).toList();
    }
    if (!missing.isEmpty()) {
      long shard = missing.getFirst().id();
      throw CutRefusedException.unavailable(
          shard, "no leader was found" + failures.getOrDefault(shard, ""));
    }
    return leaders;
  }

  /** Asks the local replica first, and then the others in turn. */
  private long candidate(ShardDescriptor shard, int round) {
    if (shard.phase().isFenced()) {
      throw CutRefusedException.unavailable(shard.id(), "it is lost");
    }
    List<Long> nodes = shard.nodes();
    return round == 0 && nodes.contains(node.self())
        ? node.self()
        : nodes.get(round % nodes.size());
  }
}
