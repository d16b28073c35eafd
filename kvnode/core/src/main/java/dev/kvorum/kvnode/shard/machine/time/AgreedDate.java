package dev.kvorum.kvnode.shard.machine.time;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;

/**
 * A date that the clocks of a majority of the nodes have now, as a leader logs it. {@code
 * docs/internals/time.md} has the rules.
 *
 * @param millis since 1970
 * @param outageMillisMax the longest gap that counts without an administrator's consent
 */
public record AgreedDate(long millis, DateJumps jumps, long outageMillisMax) {

  public void encode(WireBuffer out) {
    jumps.encode(out.u64(millis)).u64(outageMillisMax);
  }

  public static AgreedDate decode(ByteBuffer in) {
    return new AgreedDate(in.getLong(), DateJumps.decode(in), in.getLong());
  }
}
