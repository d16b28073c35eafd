package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The fences of a shard, as part of its replicated state. An attempt up to the fence of its
 * coordinator that has no decision never gets one, so a late copy does no harm after a decision was
 * dropped (safety rule T1).
 *
 * <p>The <em>common fence</em> holds for each node without a fence of its own. Those of nodes that
 * have left are merged into it. Invariant: the fence that holds for a node never falls.
 */
public final class Fences implements ShardTable {
  /** Stands in place of a node's id for the common fence. A node with this id would share it. */
  private static final long COMMON = 0;

  /** Sorted. Arrays save heap, as a shard of version 0.5.0 may bring thousands of fences. */
  private long[] nodes = {};

  private long[] numbers = {};
  private long firstHash;

  /** The nodes whose own fence is below a number. Any thread. */
  public synchronized long[] nodesBelow(long number) {
    return IntStream.range(0, nodes.length)
        .filter(i -> nodes[i] != COMMON && numbers[i] < number)
        .mapToLong(i -> nodes[i])
        .toArray();
  }

  /** The fence that holds for a node. */
  Optional<Long> of(long node) {
    return own(node).or(() -> own(COMMON));
  }

  synchronized void raise(long node, long number, Batch batch) {
    if (of(node).filter(fence -> fence >= number).isPresent()) {
      return;
    }
    write(firstHash, node, number, batch);
    int index = Arrays.binarySearch(nodes, node);
    if (index >= 0) {
      numbers[index] = number;
    } else {
      SortedMap<Long, Long> all = toMap();
      all.put(node, number);
      replaceAll(all);
    }
  }

  void mergeIntoCommon(List<Long> formerNodes, Batch batch) {
    SortedMap<Long, Long> all = toMap();
    List<Long> removed = new ArrayList<>();
    for (long node : formerNodes) {
      Long fence = all.remove(node);
      if (fence != null) {
        removed.add(fence);
        batch.delete(EngineKeys.fence(firstHash, node));
      }
    }
    replaceAll(all);
    removed.stream().max(Long::compare).ifPresent(highest -> raise(COMMON, highest, batch));
  }

  @Override
  public void reload(Engine engine, HashRange own) {
    firstHash = own.from();
    SortedMap<Long, Long> all = new TreeMap<>();
    EngineKeys.forEach(
        engine,
        RowKind.FENCE.keysOf(own),
        row -> all.put(EngineKeys.nodeOfFence(row.key()), WireBuffer.in(row.value()).getLong()));
    replaceAll(all);
  }

  /** A fence goes to both sides. */
  @Override
  public void split(HashRange kept, HashRange child, Batch batch) {
    writeAll(child.from(), batch);
  }

  private void writeAll(long underHash, Batch batch) {
    toMap().forEach((node, number) -> write(underHash, node, number, batch));
  }

  /** Each node gets the higher of the two fences that hold for it. */
  @Override
  public void absorb(Merge merge, Batch batch) {
    Fences donor = merge.ofDonor(Fences.class);
    SortedMap<Long, Long> all = toMap();
    if (donor.firstHash < firstHash) {
      all.keySet().forEach(node -> batch.delete(EngineKeys.fence(firstHash, node)));
      firstHash = donor.firstHash;
    }
    all.putAll(donor.toMap());
    all.replaceAll(
        (node, number) -> Math.max(of(node).orElse(number), donor.of(node).orElse(number)));
    replaceAll(all);
    writeAll(firstHash, batch);
  }

  private synchronized Optional<Long> own(long node) {
    int index = Arrays.binarySearch(nodes, node);
    return index < 0 ? Optional.empty() : Optional.of(numbers[index]);
  }

  private synchronized SortedMap<Long, Long> toMap() {
    SortedMap<Long, Long> all = new TreeMap<>();
    for (int i = 0; i < nodes.length; i++) {
      all.put(nodes[i], numbers[i]);
    }
    return all;
  }

  private synchronized void replaceAll(SortedMap<Long, Long> all) {
    nodes = all.keySet().stream().mapToLong(Long::longValue).toArray();
    numbers = all.values().stream().mapToLong(Long::longValue).toArray();
  }

  private static void write(long underHash, long node, long number, Batch batch) {
    batch.put(EngineKeys.fence(underHash, node), new WireBuffer(Long.BYTES).u64(number).done());
  }
}
