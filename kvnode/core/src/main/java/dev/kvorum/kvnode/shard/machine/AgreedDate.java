package dev.kvorum.kvnode.shard.machine;

import java.nio.ByteBuffer;

/**
 * A date that the clocks of a majority of the nodes have now, as a leader logs it. {@code
 * docs/internals/time.md} has the rules.
 *
 * @param millis since 1970
 * @param outageMillisMax the longest gap that counts without an administrator's consent
 */
public record AgreedDate(long millis, Jumps jumps, long outageMillisMax) {

  /**
   * The jumps of the agreed date that running nodes have seen. No time has passed in them.
   *
   * @param lastMillis the date right after the latest jump
   * @param forwardMillis the sum of all jumps forward
   */
  public record Jumps(long lastMillis, long forwardMillis) {

    public static final Jumps NONE = new Jumps(0, 0);

    public Jumps plus(long fromMillis, long toMillis) {
      return new Jumps(toMillis, forwardMillis + Math.max(0, toMillis - fromMillis));
    }

    /** How far the date may have jumped forward since it was this one. */
    long forwardSince(long dateMillis) {
      return lastMillis > dateMillis ? forwardMillis : 0;
    }

    public WireBuffer encode(WireBuffer out) {
      return out.u64(lastMillis).u64(forwardMillis);
    }

    public static Jumps decode(ByteBuffer in) {
      return new Jumps(in.getLong(), in.getLong());
    }
  }

  void encode(WireBuffer out) {
    jumps.encode(out.u64(millis)).u64(outageMillisMax);
  }

  static AgreedDate decode(ByteBuffer in) {
    return new AgreedDate(in.getLong(), Jumps.decode(in), in.getLong());
  }
}
