package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.shard.machine.command.ForwardId;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The request id of a command: u8 0 for none; u8 1 to 64 and so many bytes of an idempotency key;
 * or u8 128, the two halves of a writer's id and the u64 sequence number. A {@link ForwardId} may
 * stand before it: u8 129 and its three u64.
 */
public final class RequestIdCodec {
  private static final int WRITER = 128;
  private static final byte FORWARDED = (byte) 129;
  private static final int FORWARDED_BYTES = 1 + 3 * Long.BYTES;
  private static final byte[] NONE = {0};

  private RequestIdCodec() {}

  public static byte[] encode(Optional<RequestId> id) {
    if (id.isEmpty()) {
      return NONE;
    }
    return switch (id.get()) {
      case IdempotencyKey(byte[] key) ->
          ByteBuffer.allocate(1 + key.length).put((byte) key.length).put(key).array();
      case WriterRequest(WriterId writer, long sequence) ->
          WireBuffer.in(new byte[1 + 3 * Long.BYTES])
              .put((byte) WRITER)
              .putLong(writer.high())
              .putLong(writer.low())
              .putLong(sequence)
              .array();
    };
  }

  static byte[] encode(ForwardId forward, Optional<RequestId> id) {
    byte[] rest = encode(id);
    return WireBuffer.in(new byte[FORWARDED_BYTES + rest.length])
        .put(FORWARDED)
        .putLong(forward.replica())
        .putLong(forward.number())
        .putLong(forward.term())
        .put(rest)
        .array();
  }

  /** Reads the forward id, if there is one. */
  static Optional<ForwardId> decodeForwardId(ByteBuffer in) {
    if (!in.hasRemaining() || in.get(in.position()) != FORWARDED) {
      return Optional.empty();
    }
    in.get();
    return Optional.of(new ForwardId(in.getLong(), in.getLong(), in.getLong()));
  }

  public static Optional<RequestId> decode(ByteBuffer in) {
    decodeForwardId(in);
    int length = Byte.toUnsignedInt(in.get());
    if (length == 0) {
      return Optional.empty();
    }
    if (length == WRITER) {
      return Optional.of(new WriterRequest(new WriterId(in.getLong(), in.getLong()), in.getLong()));
    }
    if (length > IdempotencyKey.BYTES_MAX) {
      throw new IllegalArgumentException("an idempotency key of " + length + " bytes");
    }
    byte[] key = new byte[length];
    in.get(key);
    return Optional.of(new IdempotencyKey(key));
  }
}
