package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;

/**
 * Shard commands as the bytes of a log entry, little-endian: u8 version, u8 kind, u64 epoch, then
 * the fields of that kind.
 */
public final class ShardCommandCodec {

  private static final byte VERSION = 1;

  private ShardCommandCodec() {}

  public static byte[] encode(ShardCommand command) {
    WireBuffer out = new WireBuffer().u8(VERSION).u8(kind(command)).u64(command.epoch());
    switch (command) {
      case ShardCommand.Begin begin -> out.u64(begin.shard()).hashes(begin.range());
      case ShardCommand.Split split -> split.child().encode(out);
      case ShardCommand.Freeze freeze -> out.u64(freeze.operation());
      case ShardCommand.Absorb absorb ->
          out.u64(absorb.donor()).hashes(absorb.range()).u64(absorb.frozenIndex());
      case ShardCommand.Unfreeze _, ShardCommand.Compare _ -> {}
      case ShardCommand.Configure configure -> out.settings(configure.settings());
    }
    return out.done();
  }

  /**
   * Throws {@link IllegalArgumentException} for a version that this build does not know, and for
   * bytes that are no shard command.
   */
  public static ShardCommand decode(byte[] bytes) {
    return WireBuffer.read(bytes, "a shard command", VERSION, ShardCommandCodec::command);
  }

  private static ShardCommand command(ByteBuffer in) {
    byte kind = in.get();
    long epoch = in.getLong();
    return switch (kind) {
      case 1 -> new ShardCommand.Begin(epoch, in.getLong(), WireBuffer.hashes(in));
      case 2 -> new ShardCommand.Split(epoch, ChildShard.decode(in));
      case 3 -> new ShardCommand.Freeze(epoch, in.getLong());
      case 4 -> new ShardCommand.Unfreeze(epoch);
      case 5 -> new ShardCommand.Absorb(epoch, in.getLong(), WireBuffer.hashes(in), in.getLong());
      case 6 -> new ShardCommand.Configure(epoch, WireBuffer.settings(in));
      case 7 -> compare(epoch);
      default ->
          throw new IllegalArgumentException("shard command " + kind + ": from a newer version");
    };
  }

  private static ShardCommand compare(long epoch) {
    if (epoch != 0) {
      throw new IllegalArgumentException("a comparison with epoch " + epoch);
    }
    return new ShardCommand.Compare();
  }

  private static int kind(ShardCommand command) {
    return switch (command) {
      case ShardCommand.Begin _ -> 1;
      case ShardCommand.Split _ -> 2;
      case ShardCommand.Freeze _ -> 3;
      case ShardCommand.Unfreeze _ -> 4;
      case ShardCommand.Absorb _ -> 5;
      case ShardCommand.Configure _ -> 6;
      case ShardCommand.Compare _ -> 7;
    };
  }
}
