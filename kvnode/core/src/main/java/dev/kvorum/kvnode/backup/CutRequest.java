package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.peer.PeerRequestKind;
import dev.kvorum.kvnode.shard.machine.WireBuffer;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Requests between nodes that concern a cut; each gets a {@link CutReply}. As bytes, little-endian:
 * u8 kind, then u64 for each field. Nodes of release 0.1.0 end the connection, so they get none.
 */
public sealed interface CutRequest {

  /** Asks whether a node leads a shard, as a round proves. It wakes a quiescent group. */
  record FindLeader(long shard) implements CutRequest {}

  /**
   * Asks a leader to hold its writes and to take a view.
   *
   * @param atMillis the moment of the cut by the coordinator's wall clock
   */
  record Hold(long cut, long shard, long atMillis) implements CutRequest {}

  /** Asks a leader to end its hold, and to prove that it was never broken. */
  record Confirm(long cut, long shard, long term) implements CutRequest {}

  /**
   * Asks for a page of a view.
   *
   * @param sumOnly whether the reply leaves the rows out
   */
  record ReadPage(long cut, long shard, int page, int bytesMax, boolean sumOnly)
      implements CutRequest {}

  /** Begins the lease of a cut's views anew. */
  record Renew(long cut) implements CutRequest {}

  /** Ends the holds of a cut, and closes its views. */
  record Release(long cut) implements CutRequest {}

  default byte[] encode() {
    var out = new WireBuffer();
    return (switch (this) {
          case FindLeader(long shard) -> out.u8(PeerRequestKind.CUT_LEADER.code()).u64(shard);
          case Hold(long cut, long shard, long atMillis) ->
              out.u8(PeerRequestKind.CUT_HOLD.code()).u64(cut).u64(shard).u64(atMillis);
          case Confirm(long cut, long shard, long term) ->
              out.u8(PeerRequestKind.CUT_CONFIRM.code()).u64(cut).u64(shard).u64(term);
          case ReadPage(long cut, long shard, int page, int bytesMax, boolean sumOnly) ->
              out.u8(PeerRequestKind.CUT_PAGE.code())
                  .u64(cut)
                  .u64(shard)
                  .u64(page)
                  .u64(bytesMax)
                  .u64(sumOnly ? 1 : 0);
          case Renew(long cut) -> out.u8(PeerRequestKind.CUT_RENEW.code()).u64(cut);
          case Release(long cut) -> out.u8(PeerRequestKind.CUT_RELEASE.code()).u64(cut);
        })
        .done();
  }

  /**
   * Empty for a request that is none of these.
   *
   * @throws IllegalArgumentException where it ends too early
   */
  static Optional<CutRequest> decode(byte[] payload) {
    ByteBuffer in = WireBuffer.in(payload);
    try {
      return switch (PeerRequestKind.of(in.get())) {
        case CUT_LEADER -> Optional.of(new FindLeader(in.getLong()));
        case CUT_HOLD -> Optional.of(new Hold(in.getLong(), in.getLong(), in.getLong()));
        case CUT_CONFIRM -> Optional.of(new Confirm(in.getLong(), in.getLong(), in.getLong()));
        case CUT_PAGE ->
            Optional.of(
                new ReadPage(
                    in.getLong(),
                    in.getLong(),
                    (int) in.getLong(),
                    Math.clamp(in.getLong(), 1, RowPage.BYTES_MAX),
                    in.getLong() != 0));
        case CUT_RENEW -> Optional.of(new Renew(in.getLong()));
        case CUT_RELEASE -> Optional.of(new Release(in.getLong()));
        default -> Optional.empty();
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a cut request of " + payload.length + " bytes", e);
    }
  }
}
