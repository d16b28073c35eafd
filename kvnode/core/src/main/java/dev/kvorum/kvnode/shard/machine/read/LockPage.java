package dev.kvorum.kvnode.shard.machine.read;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.PartitionLocks;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Some locks with prepared writes, in the order of their hashes.
 *
 * @param next the cursor of the following page; empty after the last. It begins with a hash, so it
 *     outlasts splits and merges
 */
public record LockPage(List<PartitionLocks> locks, Optional<String> next) {
  public static final String FIRST = cursorAt(0);
  public static final String CURSOR_FORM = "[0-9a-f]{8,200}";
  private static final StepSize BYTES_MAX =
      new StepSize("bytes of a page of locks", 256 << 10, 128);
  private static final byte FORMAT = 1;

  /**
   * Reads the locks of attempts whose home is in some ranges, on the replica's thread.
   *
   * @return empty if the shard doesn't own the hash of the cursor
   */
  public static Optional<LockPage> read(
      StateMachine machine, List<HashRange> homes, String cursor) {
    return machine
        .shardState()
        .map(ShardState::range)
        .filter(own -> own.contains(hashOf(cursor)))
        .map(own -> read(machine.keyValues().orElseThrow(), own, homes, cursor));
  }

  /** The same for some hashes of a shard. */
  public static LockPage read(
      KeyValueMachine machine, HashRange own, List<HashRange> homes, String cursor) {
    var wanted = new TreeMap<String, PartitionLocks>();
    machine.transactions().locks().all().stream()
        .filter(each -> each.hasWrites() && own.contains(each.hash()))
        .filter(each -> homes.stream().anyMatch(home -> home.contains(each.attempt().homeHash())))
        .forEach(
            each ->
                wanted.put(
                    cursorAt(each.hash()) + HexFormat.of().formatHex(each.engineKey()), each));
    List<PartitionLocks> page = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<String, PartitionLocks> each : wanted.tailMap(cursor).entrySet()) {
      bytes += each.getValue().heapBytes();
      if (bytes > BYTES_MAX.get() && !page.isEmpty()) {
        return new LockPage(page, Optional.of(each.getKey()));
      }
      page.add(each.getValue());
    }
    return lastOf(own, page);
  }

  public static LockPage lastOf(HashRange range, List<PartitionLocks> locks) {
    return new LockPage(
        locks, Optional.of(cursorAt((int) range.to())).filter(_ -> range.to() < HashRange.END));
  }

  public static int hashOf(String cursor) {
    return HexFormat.fromHexDigits(cursor, 0, FIRST.length());
  }

  private static String cursorAt(int hash) {
    return HexFormat.of().toHexDigits(hash);
  }

  public byte[] encode() {
    WireBuffer out = new WireBuffer().u8(FORMAT).u32(locks.size());
    locks.forEach(each -> out.bytes(each.encode()));
    return out.text(next.orElse("")).done();
  }

  public static LockPage decode(byte[] bytes) {
    return WireBuffer.read(
        bytes,
        "a page of locks",
        FORMAT,
        in ->
            new LockPage(
                WireBuffer.list(in, each -> PartitionLocks.decode(WireBuffer.bytes(each))),
                Optional.of(WireBuffer.text(in)).filter(next -> !next.isEmpty())));
  }
}
