package dev.kvorum.kvnode.shard.machine;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The request id of a command: u8 0 for none; u8 1 to 64 and so many bytes of an idempotency key;
 * or u8 128, the two halves of a writer's id and the u64 sequence number.
 */
final class RequestIdCodec {
  private static final int WRITER = 128;
  private static final byte[] NONE = {0};

  private RequestIdCodec() {}

  static byte[] encode(Optional<RequestId> id) {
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

  static Optional<RequestId> decode(ByteBuffer in) {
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
