package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.peer.PeerRequestKind;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Requests between nodes that compare replicas; each gets a {@link ComparisonReply}. As bytes,
 * little-endian: u8 kind, then its fields.
 */
sealed interface ComparisonRequest {
  /** Asks a shard's leader to propose the entry at which all replicas take a view. */
  record Propose(long shard) implements ComparisonRequest {}

  /**
   * Asks a replica about a page of its view.
   *
   * @param index of the view
   * @param from the first engine key
   * @param pairsMax the size of the page
   * @param listed whether the reply lists each pair, in place of one checksum
   */
  record ReadPage(long replica, long index, byte[] from, int pairsMax, boolean listed)
      implements ComparisonRequest {}

  default byte[] encode() {
    var out = new WireBuffer();
    return (switch (this) {
          case Propose(long shard) -> out.u8(PeerRequestKind.COMPARISON_PROPOSE.code()).u64(shard);
          case ReadPage(long replica, long index, byte[] from, int pairsMax, boolean listed) ->
              out.u8(PeerRequestKind.COMPARISON_PAGE.code())
                  .u64(replica)
                  .u64(index)
                  .bytes(from)
                  .u32(pairsMax)
                  .u8(listed ? 1 : 0);
        })
        .done();
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no such request. */
  static ComparisonRequest decode(byte[] payload) {
    ByteBuffer in = WireBuffer.in(payload);
    try {
      return switch (PeerRequestKind.of(in.get())) {
        case COMPARISON_PROPOSE -> new Propose(in.getLong());
        case COMPARISON_PAGE ->
            new ReadPage(
                in.getLong(),
                in.getLong(),
                WireBuffer.bytes(in),
                Math.clamp(in.getInt(), 1, ComparedPage.PAIRS_MAX),
                WireBuffer.flag(in));
        default -> throw new IllegalArgumentException("no comparison request");
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a comparison request of " + payload.length + " bytes", e);
    }
  }
}
