package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.command.Condition;
import java.nio.ByteBuffer;

/** Encodes a condition: u8 kind, u64 the version that it names, otherwise 0. */
final class ConditionCodec {

  private static final byte ALWAYS = 0;
  private static final byte VERSION_IS = 1;
  private static final byte PRESENT = 2;
  private static final byte ABSENT = 3;

  private ConditionCodec() {}

  static byte kind(Condition condition) {
    return switch (condition) {
      case Condition.Always _ -> ALWAYS;
      case Condition.VersionIs _ -> VERSION_IS;
      case Condition.Present _ -> PRESENT;
      case Condition.Absent _ -> ABSENT;
    };
  }

  static long version(Condition condition) {
    return condition instanceof Condition.VersionIs(long version) ? version : 0;
  }

  static Condition decode(ByteBuffer in) {
    byte kind = in.get();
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
