package dev.kvorum.kvnode.shard.machine.format;

import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes the ids of attempts, little-endian: for keys of the engine, commands and requests. */
public final class AttemptCodec {

  private AttemptCodec() {}

  public static WireBuffer attempt(AttemptId id, WireBuffer out) {
    return out.u64(id.node())
        .u32(id.run())
        .u64(id.number())
        .u32(id.homeHash())
        .u32(id.serialParts());
  }

  public static AttemptId attempt(ByteBuffer in) {
    return new AttemptId(in.getLong(), in.getInt(), in.getLong(), in.getInt(), in.getInt());
  }

  public static WireBuffer attempts(List<AttemptId> attempts, WireBuffer out) {
    out.u32(attempts.size());
    attempts.forEach(each -> attempt(each, out));
    return out;
  }

  public static List<AttemptId> attempts(ByteBuffer in) {
    return WireBuffer.list(in, AttemptCodec::attempt);
  }
}
