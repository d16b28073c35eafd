package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.Transaction.Op;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes the operations of a transaction or a group of writes: u32 count, then for each u8 kind,
 * the condition, the key, and the fields of that kind. Writes have the numbers of their commands.
 */
final class TransactionCodec {

  private static final byte GET = 16;
  private static final byte CHECK = 17;
  private static final int HEAD_BYTES = 32;

  private TransactionCodec() {}

  static byte[] encode(List<? extends Op> operations) {
    return encode(operations, new WireBuffer(expectedBytes(operations))).done();
  }

  /** About the size of their encoding, so that a buffer needn't grow. */
  static int expectedBytes(List<? extends Op> operations) {
    int bytes = 0;
    for (Op each : operations) {
      bytes += HEAD_BYTES + each.key().length + each.valueBytes();
    }
    return bytes;
  }

  static WireBuffer encode(List<? extends Op> operations, WireBuffer out) {
    out.u32(operations.size());
    for (Op operation : operations) {
      encodeWithoutValue(operation, out);
      if (operation instanceof Command.Put put) {
        out.raw(put.value());
      }
    }
    return out;
  }

  /** All of an operation but the bytes of a put's value, which follow. */
  static WireBuffer encodeWithoutValue(Op operation, WireBuffer out) {
    switch (operation) {
      case Command.Write write -> {
        byte kind = CommandCodec.operation(write);
        head(out, kind, write.condition(), write.key());
        if (CommandCodec.hasTtl(kind)) {
          out.u64(CommandCodec.ttlMillis(write));
        }
        switch (write) {
          case Command.Put put -> out.u32(put.value().length);
          case Command.Add add -> addFields(add, out);
          case Command.Delete _, Command.Touch _ -> {}
        }
      }
      case Transaction.Get(byte[] key) -> head(out, GET, Condition.ALWAYS, key);
      case Transaction.Check(byte[] key, Condition condition) -> head(out, CHECK, condition, key);
    }
    return out;
  }

  /** An i64 each for the amount and the two bounds, and an optional TTL. */
  static WireBuffer addFields(Command.Add add, WireBuffer out) {
    return out.u64(add.by()).u64(add.min()).u64(add.max()).optional(add.ttlMillis());
  }

  static Command.Add add(
      byte kind, byte[] key, Condition condition, Optional<RequestId> requestId, ByteBuffer in) {
    var add =
        new Command.Add(
            key,
            in.getLong(),
            in.getLong(),
            in.getLong(),
            WireBuffer.optional(in),
            kind == CommandCodec.ADD_WITH_TTL_IF_NONE,
            condition,
            requestId);
    add.ttlMillis().ifPresent(CommandCodec::checkedTtl);
    return add;
  }

  private static void head(WireBuffer out, byte kind, Condition condition, byte[] key) {
    ConditionCodec.encodeOfOperation(condition, out.u8(kind));
    out.bytes(key);
  }

  static List<Op> decode(ByteBuffer in, ValueBytes values) {
    return WireBuffer.list(in, each -> operation(each, values));
  }

  private static Op operation(ByteBuffer in, ValueBytes values) {
    byte kind = in.get();
    Condition condition = ConditionCodec.decodeOfOperation(in);
    byte[] key = WireBuffer.bytes(in);
    return switch (kind) {
      case GET -> {
        if (condition != Condition.ALWAYS) {
          throw new IllegalArgumentException("a read with a condition");
        }
        yield new Transaction.Get(key);
      }
      case CHECK -> new Transaction.Check(key, condition);
      default -> write(kind, key, condition, in, values);
    };
  }

  private static Command.Write write(
      byte kind, byte[] key, Condition condition, ByteBuffer in, ValueBytes values) {
    OptionalLong ttl =
        CommandCodec.hasTtl(kind)
            ? OptionalLong.of(CommandCodec.ttlMillis(in))
            : OptionalLong.empty();
    return switch (kind) {
      case CommandCodec.PUT, CommandCodec.PUT_WITH_TTL ->
          new Command.Put(key, values.read(in, in.getInt()), ttl, condition, Optional.empty());
      case CommandCodec.PUT_KEEPING_TTL ->
          Command.Put.keepingTtl(key, values.read(in, in.getInt()), condition, Optional.empty());
      case CommandCodec.DELETE -> new Command.Delete(key, condition, Optional.empty());
      case CommandCodec.TOUCH ->
          new Command.Touch(key, ttl.orElseThrow(), condition, Optional.empty());
      case CommandCodec.ADD, CommandCodec.ADD_WITH_TTL_IF_NONE ->
          add(kind, key, condition, Optional.empty(), in);
      default -> throw new IllegalArgumentException("operation " + kind + ": from a newer version");
    };
  }
}
