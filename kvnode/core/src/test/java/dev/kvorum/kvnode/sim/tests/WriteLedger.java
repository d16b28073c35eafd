package dev.kvorum.kvnode.sim.tests;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterReader;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The writes of a {@link SalvageHistory}, in the order in which they were sent. */
public final class WriteLedger {

  /**
   * @param keyspace its id
   */
  public record Key(long keyspace, String text) {}

  /**
   * @param value empty for a deletion
   * @param version empty if the outcome is unknown
   */
  private record Write(Optional<String> value, OptionalLong version) {}

  private final Map<Key, List<Write>> writes = new HashMap<>();

  void add(Key key, Optional<String> value, OptionalLong version) {
    writes.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Write(value, version));
  }

  public List<Key> keysOf(long keyspace) {
    return writes.keySet().stream().filter(key -> key.keyspace() == keyspace).toList();
  }

  /** The values that a key has had from one of its writes on; -1 stands for the time before all. */
  public List<Optional<String>> valuesFrom(Key key, int number) {
    Stream<Optional<String>> later =
        writes.get(key).stream().skip(Math.max(0, number)).map(Write::value);
    return number < 0
        ? Stream.concat(Stream.of(Optional.<String>empty()), later).toList()
        : later.toList();
  }

  /**
   * For each key the number of the last acknowledged write that a running node has applied. It
   * rests on what the replicas in memory know, and on nothing that a salvage reads.
   */
  Map<Key, Integer> appliedAt(SimNode node) {
    Map<Key, Integer> applied = new HashMap<>();
    writes.forEach(
        (key, all) -> {
          long version = versionAt(node, key);
          for (int i = 0; i < all.size(); i++) {
            if (all.get(i).version().orElse(Long.MAX_VALUE) <= version) {
              applied.put(key, i);
            }
          }
        });
    return applied;
  }

  private static long versionAt(SimNode node, Key key) {
    ClusterState map = node.map().orElseThrow();
    byte[] bytes = SimClient.bytes(key.text());
    return map.keyspace(key.keyspace()).stream()
        .flatMap(keyspace -> map.allShardsOf(keyspace.name()))
        .flatMap(
            shard ->
                node
                    .replica(shard.id())
                    .or(() -> node.local().orElseThrow().leaderlessReplica(shard.id()))
                    .stream())
        .map(RaftReplica::machine)
        .filter(
            machine ->
                machine
                    .shardState()
                    .filter(state -> state.range().contains(PartitionKey.hash(bytes)))
                    .filter(state -> !state.settings().loading())
                    .isPresent())
        .mapToLong(machine -> versionIn(machine, bytes))
        .max()
        .orElse(-1);
  }

  private static long versionIn(StateMachine machine, byte[] key) {
    if (machine.keyValues().isPresent()) {
      return machine.keyValues().get().version();
    }
    var reader = new RegisterReader(machine);
    return reader.find(key, reader.epoch()).map(RegisterValue::version).orElse(-1L);
  }
}
