package dev.kvorum.kvnode.shard.machine.time;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The jumps of the agreed date that running nodes have seen, the oldest first. No time has passed
 * in a jump.
 */
public record DateJumps(List<Jump> jumps) {

  public static final DateJumps NONE = new DateJumps(List.of());

  /**
   * Beyond this number the two oldest become one jump, which is at least as large as both together.
   */
  private static final int JUMPS_MAX = 8;

  /**
   * @param toMillis the date right after the jump
   * @param byMillis negative for a jump back
   */
  public record Jump(long toMillis, long byMillis) {}

  public DateJumps {
    jumps = List.copyOf(jumps);
  }

  public DateJumps plus(long toMillis, long byMillis) {
    List<Jump> all = new ArrayList<>(jumps);
    if (all.size() == JUMPS_MAX) {
      Jump first = all.removeFirst();
      Jump second = all.removeFirst();
      all.addFirst(
          new Jump(
              Math.max(first.toMillis, second.toMillis),
              Math.max(0, first.byMillis) + second.byMillis));
    }
    all.add(new Jump(toMillis, byMillis));
    return new DateJumps(all);
  }

  /**
   * How far the date has jumped forward at most since it had this value. After a jump back a date
   * occurs twice, so each jump that ended beyond the date may have been the first one since.
   */
  public long forwardSince(long dateMillis) {
    long sum = 0;
    long most = 0;
    for (Jump jump : jumps.reversed()) {
      sum += jump.byMillis;
      if (jump.toMillis > dateMillis) {
        most = Math.max(most, sum);
      }
    }
    return most;
  }

  /** How far the date is behind the latest one that these jumps have led to or come from. */
  public long behindMillis() {
    long behind = 0;
    for (Jump jump : jumps) {
      behind = Math.max(0, behind - jump.byMillis);
    }
    return behind;
  }

  public WireBuffer encode(WireBuffer out) {
    out.u32(jumps.size());
    jumps.forEach(jump -> out.u64(jump.toMillis).u64(jump.byMillis));
    return out;
  }

  public static DateJumps decode(ByteBuffer in) {
    return new DateJumps(WireBuffer.list(in, each -> new Jump(each.getLong(), each.getLong())));
  }
}
