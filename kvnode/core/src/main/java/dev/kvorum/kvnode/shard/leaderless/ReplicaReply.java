package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.register.JournalEntry;
import dev.kvorum.kvnode.shard.machine.register.JournalPosition;
import dev.kvorum.kvnode.shard.machine.register.KeyJournal;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The answer of one replica of a leaderless shard. As bytes, little-endian: u8 kind, then the
 * fields of the kind.
 */
sealed interface ReplicaReply {

  /**
   * @param time of the node's clock for versions; 0 if the values were asked for
   * @param values of the first keys of the request, in their order; without the values if only the
   *     versions were asked for
   */
  record Found(long time, List<RegisterValue> values) implements ReplicaReply {}

  /** The replica has the write on its disk, or a newer one; or it has noted to sweep. */
  record Stored() implements ReplicaReply {}

  record Rows(RegisterPage page) implements ReplicaReply {}

  /** The replica's rows have the digest of the request. */
  record Same() implements ReplicaReply {}

  record Entries(KeyJournal.Page page) implements ReplicaReply {}

  /** The replica's journal can't continue at the position of the request. */
  record Gap(JournalPosition end) implements ReplicaReply {}

  /** Nobody knows whether the replica stores the write. */
  record Unknown() implements ReplicaReply {}

  /** The replica did nothing. */
  sealed interface Rejection extends ReplicaReply {}

  /**
   * The replica is in another epoch than the request.
   *
   * @param epoch 0 if it can't answer in any epoch now
   */
  record InEpoch(long epoch) implements Rejection {}

  record Busy(Limit limit) implements Rejection {}

  /** The replica has no room for the write. */
  sealed interface Full extends Rejection {}

  record DiskFull() implements Full {}

  record MemoryFull() implements Full {}

  /** The replica can't be reached, or can't answer in any epoch now. */
  static Rejection unavailable() {
    return new InEpoch(0);
  }

  byte FOUND = 1;
  byte STORED = 2;
  byte ROWS = 3;
  byte SAME = 4;
  byte IN_EPOCH = 5;

  /** Only read: a node sends it until it has learned that its cluster is at the floor. */
  byte BUSY = 6;

  byte DISK_FULL = 7;
  byte UNKNOWN = 8;
  byte MEMORY_FULL = 9;
  byte ENTRIES = 10;
  byte GAP = 11;
  byte FOUND_SEVERAL = 12;
  byte BUSY_AT_LIMIT = 13;

  /** Empty unless the replica has refused the request at a limit. */
  default Optional<Limit> reachedLimit() {
    return switch (this) {
      case Busy(Limit limit) -> Optional.of(limit);
      case DiskFull _ -> Optional.of(Limit.DISK_SPACE);
      case MemoryFull _ -> Optional.of(Limit.MEMORY_ENGINE);
      default -> Optional.empty();
    };
  }

  default byte[] encode() {
    return switch (this) {
      case Found(long time, List<RegisterValue> values) -> {
        WireBuffer out =
            values.size() == 1
                ? begin(FOUND).u64(time)
                : begin(FOUND_SEVERAL).u64(time).u32(values.size());
        values.forEach(value -> value.encode(out));
        yield out.done();
      }
      case Stored _ -> begin(STORED).done();
      case Rows(RegisterPage page) -> page.encode(begin(ROWS)).done();
      case Same _ -> begin(SAME).done();
      case Entries(KeyJournal.Page page) -> {
        WireBuffer out = begin(ENTRIES).u32(page.entries().size());
        page.entries().forEach(entry -> entry.encode(out));
        yield page.end().encode(out).done();
      }
      case Gap(JournalPosition end) -> end.encode(begin(GAP)).done();
      case InEpoch(long epoch) -> begin(IN_EPOCH).u64(epoch).done();
      case Busy(Limit limit) -> begin(BUSY_AT_LIMIT).u8(limit.number()).done();
      case DiskFull _ -> begin(DISK_FULL).done();
      case MemoryFull _ -> begin(MEMORY_FULL).done();
      case Unknown _ -> begin(UNKNOWN).done();
    };
  }

  private static WireBuffer begin(byte kind) {
    return new WireBuffer().u8(kind);
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no such reply. */
  static ReplicaReply decode(byte[] bytes) {
    if (bytes.length == 0) {
      throw new IllegalArgumentException("an empty reply of a replica");
    }
    return WireBuffer.read(bytes, "a reply of a replica", bytes[0], in -> read(bytes[0], in));
  }

  private static ReplicaReply read(byte kind, ByteBuffer in) {
    return switch (kind) {
      case FOUND -> new Found(in.getLong(), List.of(RegisterValue.decode(in)));
      case FOUND_SEVERAL -> new Found(in.getLong(), WireBuffer.list(in, RegisterValue::decode));
      case STORED -> new Stored();
      case ROWS -> new Rows(RegisterPage.decode(in));
      case SAME -> new Same();
      case ENTRIES ->
          new Entries(
              new KeyJournal.Page(
                  WireBuffer.list(in, JournalEntry::decode), JournalPosition.decode(in)));
      case GAP -> new Gap(JournalPosition.decode(in));
      case IN_EPOCH -> new InEpoch(in.getLong());
      case BUSY -> new Busy(Limit.UNKNOWN);
      case BUSY_AT_LIMIT -> new Busy(Limit.ofNumber(in.get()));
      case DISK_FULL -> new DiskFull();
      case MEMORY_FULL -> new MemoryFull();
      case UNKNOWN -> new Unknown();
      default -> throw new IllegalArgumentException("reply " + kind + ": from a newer version");
    };
  }
}
