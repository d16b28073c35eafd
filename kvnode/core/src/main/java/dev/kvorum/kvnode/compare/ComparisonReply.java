package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/**
 * The reply to a {@link ComparisonRequest}. As bytes, little-endian: u8 format, u8 kind, then its
 * fields.
 */
sealed interface ComparisonReply {
  /** The entry is committed at this index. */
  record Proposed(long index) implements ComparisonReply {}

  /**
   * The node can't commit the entry now.
   *
   * @param leader the node that leads the shard, if this one knows it
   */
  record NotLeader(OptionalLong leader) implements ComparisonReply {}

  /**
   * @param checksum SHA-256 of the page's pairs with their lengths, and of the next key
   * @param next the engine key at which the next page begins; empty after the last
   * @param readNanos how long the replica has worked for it
   */
  record Page(byte[] checksum, byte[] next, long readNanos) implements ComparisonReply {}

  /** The replica hasn't applied the entry yet, or its disk is busy: it may be asked again. */
  record NotYet() implements ComparisonReply {}

  /** The replica has no view at that index, and won't get one. */
  record Gone() implements ComparisonReply {}

  /** Damage has stopped the read. */
  record Unreadable() implements ComparisonReply {}

  /** The engine has failed for another reason than damage. */
  record Failed() implements ComparisonReply {}

  /** The pairs of a page and the first of the next, in the order of their keys. */
  record Pairs(List<Pair> pairs) implements ComparisonReply {}

  /**
   * @param key the first bytes of the engine key
   * @param hash of the whole key and the value
   */
  record Pair(byte[] key, long hash) {}

  byte FORMAT = 1;

  default byte[] encode() {
    var out = new WireBuffer().u8(FORMAT);
    return (switch (this) {
          case Proposed(long index) -> out.u8(1).u64(index);
          case NotLeader(OptionalLong leader) -> out.u8(2).optional(leader);
          case Page(byte[] checksum, byte[] next, long readNanos) ->
              out.u8(3).bytes(checksum).bytes(next).u64(readNanos);
          case NotYet _ -> out.u8(4);
          case Gone _ -> out.u8(5);
          case Unreadable _ -> out.u8(6);
          case Failed _ -> out.u8(8);
          case Pairs(List<Pair> pairs) -> {
            out.u8(7).u32(pairs.size());
            pairs.forEach(pair -> out.bytes(pair.key()).u64(pair.hash()));
            yield out;
          }
        })
        .done();
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no reply. */
  static ComparisonReply decode(byte[] bytes) {
    return WireBuffer.read(bytes, "a comparison reply", FORMAT, ComparisonReply::read);
  }

  private static ComparisonReply read(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case 1 -> new Proposed(in.getLong());
      case 2 -> new NotLeader(WireBuffer.optional(in));
      case 3 -> new Page(WireBuffer.bytes(in), WireBuffer.bytes(in), in.getLong());
      case 4 -> new NotYet();
      case 5 -> new Gone();
      case 6 -> new Unreadable();
      case 7 ->
          new Pairs(WireBuffer.list(in, pair -> new Pair(WireBuffer.bytes(pair), pair.getLong())));
      case 8 -> new Failed();
      default ->
          throw new IllegalArgumentException("comparison reply " + kind + ": from a newer version");
    };
  }
}
