package dev.kvorum.kvnode.health;

import dev.kvorum.kvnode.shard.machine.AgreedDate;
import dev.kvorum.kvnode.shard.machine.WireBuffer;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * What a node tells the others about the date, in its answer to a ping.
 *
 * @param ownMillis the date of its own clock
 * @param countedMillis the last agreed date that it knew, counted on to now
 */
public record DateReport(long ownMillis, OptionalLong countedMillis, AgreedDate.Jumps jumps) {

  public WireBuffer encode(WireBuffer out) {
    return jumps.encode(out.u64(ownMillis).optional(countedMillis));
  }

  public static DateReport decode(ByteBuffer in) {
    return new DateReport(in.getLong(), WireBuffer.optional(in), AgreedDate.Jumps.decode(in));
  }
}
