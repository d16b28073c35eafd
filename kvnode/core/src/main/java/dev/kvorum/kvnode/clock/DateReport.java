package dev.kvorum.kvnode.clock;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.time.DateJumps;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * What a node tells the others about the date, in its answer to a ping.
 *
 * @param ownMillis the date of its own clock
 * @param expectedMillis the last agreed date that it knew, advanced by the time since
 */
public record DateReport(long ownMillis, OptionalLong expectedMillis, DateJumps jumps) {

  public WireBuffer encode(WireBuffer out) {
    return jumps.encode(out.u64(ownMillis).optional(expectedMillis));
  }

  public static DateReport decode(ByteBuffer in) {
    return new DateReport(in.getLong(), WireBuffer.optional(in), DateJumps.decode(in));
  }
}
