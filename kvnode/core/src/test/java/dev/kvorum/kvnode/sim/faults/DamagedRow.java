package dev.kvorum.kvnode.sim.faults;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.meta.shards.DifferingKey;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** One pair that is changed, removed or added in one replica's engine, past its log. */
record DamagedRow(String how, DifferingKey key) {
  /** Each kind of row is as likely as the others. Empty if the replica has none. */
  static Optional<DamagedRow> in(RaftReplica replica, SplittableRandom random) {
    List<KeyValue> pairs = new ArrayList<>();
    ConvergenceChecker.forEach(
        replica,
        pair ->
            RouteTestAccess.isOwn(replica, pair) && !Arrays.equals(pair.key(), EngineKeys.SHARD),
        pairs::add);
    List<List<KeyValue>> kinds =
        List.copyOf(
            pairs.stream()
                .collect(groupingBy(pair -> pair.key()[0], TreeMap::new, toList()))
                .values());
    if (kinds.isEmpty()) {
      return Optional.empty();
    }
    List<KeyValue> kind = kinds.get(random.nextInt(kinds.size()));
    return Optional.of(damage(replica, kind.get(random.nextInt(kind.size())), random));
  }

  private static DamagedRow damage(RaftReplica replica, KeyValue pair, SplittableRandom random) {
    Engine engine = replica.machine().engine();
    var batch = new Batch(engine.appliedIndex());
    String how = List.of("changed", "removed", "added").get(random.nextInt(3));
    byte[] key = pair.key();
    switch (how) {
      case "changed" -> batch.put(key, flipped(pair.value()));
      case "removed" -> batch.delete(key);
      default -> {
        key = neighbour(key, replica.machine().shardState().orElseThrow().range());
        batch.put(key, pair.value());
      }
    }
    engine.apply(batch);
    return new DamagedRow(how, RowKind.describe(key));
  }

  private static byte[] flipped(byte[] value) {
    byte[] changed = Arrays.copyOf(value, Math.max(1, value.length));
    changed[changed.length - 1] ^= 1;
    return changed;
  }

  /** A longer key of the same kind and shard. */
  private static byte[] neighbour(byte[] key, HashRange range) {
    byte[] longer = key;
    do {
      longer = Arrays.copyOf(longer, longer.length + 1);
      longer[longer.length - 1] = '+';
    } while (!RowKind.belongsTo(range, longer));
    return longer;
  }

  /** A replica that lacks the last change has a lower watermark once the others have trimmed it. */
  boolean isNamedBy(List<DifferingKey> differing) {
    return differing.equals(List.of(key))
        || key.kind().equals("change")
            && how.equals("removed")
            && differing.equals(List.of(DifferingKey.of("change", "0")));
  }
}
