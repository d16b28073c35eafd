package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.replica.Stage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Wraps a forwarded request that is traced, and its reply. A request is u8 version, u8 kind, and
 * then the plain request. A reply is u8 version, u8 kind, the plain reply, its duration and its
 * stages.
 */
final class TraceCodec {

  private static final byte VERSION = 1;
  private static final byte REQUEST = 8;
  private static final byte REPLY = 75;
  private static final int HEAD_BYTES = 2;
  private static final List<Stage.Kind> KINDS = List.of(Stage.Kind.values());

  /** A detail gets into an HTTP header. */
  private static final Pattern DETAIL = Pattern.compile("[a-z0-9=, -]{0,200}");

  /**
   * @param nanos from the arrival of the request to this reply
   * @param stages whose times count from that arrival
   * @param plain the reply that an untraced request gets
   */
  record TracedReply(long nanos, List<Stage> stages, byte[] plain) {}

  private TraceCodec() {}

  static byte[] wrap(byte[] request) {
    return ByteBuffer.allocate(HEAD_BYTES + request.length)
        .put(VERSION)
        .put(REQUEST)
        .put(request)
        .array();
  }

  static boolean isTracedRequest(byte[] bytes) {
    return hasKind(bytes, REQUEST);
  }

  static byte[] unwrap(byte[] tracedRequest) {
    return Arrays.copyOfRange(tracedRequest, HEAD_BYTES, tracedRequest.length);
  }

  static byte[] encode(TracedReply reply) {
    WireBuffer out = new WireBuffer().u8(VERSION).u8(REPLY).bytes(reply.plain()).u64(reply.nanos());
    out.u32(reply.stages().size());
    for (Stage stage : reply.stages()) {
      out.u8(stage.kind().ordinal()).u64(stage.startNanos()).u64(stage.endNanos());
      out.text(stage.detail());
    }
    return out.done();
  }

  static boolean isTracedReply(byte[] bytes) {
    return hasKind(bytes, REPLY);
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no such reply. */
  static TracedReply reply(byte[] bytes) {
    return WireBuffer.read(
        bytes,
        "an answer",
        VERSION,
        in -> {
          if (in.get() != REPLY) {
            throw new IllegalArgumentException("an answer without stages");
          }
          byte[] plain = WireBuffer.bytes(in);
          return new TracedReply(in.getLong(), WireBuffer.list(in, TraceCodec::stage), plain);
        });
  }

  /** The plain reply alone, whatever a later version writes behind it; empty if it is cut off. */
  static Optional<byte[]> plainOf(byte[] tracedReply) {
    try {
      return Optional.of(WireBuffer.bytes(WireBuffer.in(tracedReply).position(HEAD_BYTES)));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Stage stage(ByteBuffer in) {
    int kind = Byte.toUnsignedInt(in.get());
    long start = in.getLong();
    long end = in.getLong();
    String detail = WireBuffer.text(in);
    if (kind >= KINDS.size() || !DETAIL.matcher(detail).matches()) {
      throw new IllegalArgumentException("stage " + kind + ": from a newer version");
    }
    return new Stage(KINDS.get(kind), start, end, detail);
  }

  private static boolean hasKind(byte[] bytes, byte kind) {
    return bytes.length >= HEAD_BYTES && bytes[0] == VERSION && bytes[1] == kind;
  }
}
