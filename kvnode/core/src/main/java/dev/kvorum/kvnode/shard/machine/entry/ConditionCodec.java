package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;

/**
 * Encodes a condition: u8 kind, u64 the version that it names, otherwise 0, and u64 the deadline if
 * it names one.
 */
final class ConditionCodec {

  private static final byte ALWAYS = 0;
  private static final byte VERSION_IS = 1;
  private static final byte PRESENT = 2;
  private static final byte ABSENT = 3;
  private static final byte UNTOUCHED = 4;

  private ConditionCodec() {}

  static void encodeOfOperation(Condition condition, WireBuffer out) {
    if (condition instanceof Condition.Untouched(long version, long deadlineMillis)) {
      out.u8(UNTOUCHED).u64(version).u64(deadlineMillis);
    } else {
      out.u8(kind(condition)).u64(version(condition));
    }
  }

  /** For the head of a command, which has no room for a deadline. */
  static byte kind(Condition condition) {
    return switch (condition) {
      case Condition.Always _ -> ALWAYS;
      case Condition.VersionIs _ -> VERSION_IS;
      case Condition.Present _ -> PRESENT;
      case Condition.Absent _ -> ABSENT;
      case Condition.Untouched _ ->
          throw new IllegalArgumentException("only transactions check deadlines");
    };
  }

  static long version(Condition condition) {
    return condition instanceof Condition.VersionIs(long version) ? version : 0;
  }

  static Condition decodeOfOperation(ByteBuffer in) {
    byte kind = in.get();
    return kind == UNTOUCHED
        ? new Condition.Untouched(in.getLong(), in.getLong())
        : decode(kind, in);
  }

  static Condition decode(byte kind, ByteBuffer in) {
    long version = kind == VERSION_IS ? in.getLong() : WireBuffer.none(in);
    return switch (kind) {
      case ALWAYS -> Condition.ALWAYS;
      case VERSION_IS -> new Condition.VersionIs(version);
      case PRESENT -> new Condition.Present();
      case ABSENT -> new Condition.Absent();
      default -> throw new IllegalArgumentException("condition " + kind + ": from a newer version");
    };
  }
}
