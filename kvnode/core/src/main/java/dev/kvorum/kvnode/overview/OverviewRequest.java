package dev.kvorum.kvnode.overview;

import dev.kvorum.kvnode.peer.PeerRequestKind;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Asks a node for its status, and for the samples and events that the sender lacks. As bytes,
 * little-endian: u8 kind, then the fields.
 *
 * @param start of the node that the numbers belong to; any other start sends all that it has
 * @param sample the number of the last one that the sender has, as is {@code event}
 */
public record OverviewRequest(long start, long sample, long event) {

  public static final OverviewRequest ALL = new OverviewRequest(0, 0, 0);

  /** Asks only for the name of the node's phase, which costs it little. */
  public static final OverviewRequest PHASE = new OverviewRequest(-1, 0, 0);

  /** Asks only who has used the node in the last minute. */
  public static final OverviewRequest USAGE = new OverviewRequest(-2, 0, 0);

  private static final int BYTES = 1 + 3 * Long.BYTES;

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return out.put((byte) PeerRequestKind.OVERVIEW.code())
        .putLong(start)
        .putLong(sample)
        .putLong(event)
        .array();
  }

  /**
   * @throws IllegalArgumentException where it ends too early
   */
  static OverviewRequest decode(byte[] payload) {

    if (payload.length < BYTES) {
      throw new IllegalArgumentException("an overview request of " + payload.length + " bytes");
    }
    ByteBuffer in = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).position(1);
    return new OverviewRequest(in.getLong(), in.getLong(), in.getLong());
  }
}
