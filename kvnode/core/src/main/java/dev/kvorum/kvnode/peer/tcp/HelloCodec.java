package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerRefusal;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

/**
 * The handshake as bytes. Hello: u64 node, u64 boot, u8 1 if in a cluster, u64 and u64 cluster id,
 * u8 purpose, u64 expected node, u32 level, u16 port (0: none), u16 length and UTF-8 of the host.
 * The u64 id of the process and the u64 running time may follow. Refused: u8 reason, u16 length and
 * UTF-8 of why.
 */
final class HelloCodec {

  /** Limits the memory that an unknown client can make this node allocate. */
  static final int FRAME_BYTES_MAX = 1024;

  private static final int TEXT_BYTES_MAX = 512;
  private static final UUID NO_CLUSTER = new UUID(0, 0);

  private HelloCodec() {}

  static void encode(Hello hello, ByteBuffer out) {
    int start = Frame.begin(out);
    PeerIdentity self = hello.self();
    UUID cluster = self.cluster().orElse(NO_CLUSTER);
    out.putLong(self.node()).putLong(self.boot()).put((byte) (self.cluster().isPresent() ? 1 : 0));
    out.putLong(cluster.getMostSignificantBits()).putLong(cluster.getLeastSignificantBits());
    out.put(hello.purpose().code()).putLong(hello.expected()).putInt(hello.level());
    out.putShort((short) hello.listening().map(PeerAddress::port).orElse(0).intValue());
    putText(out, hello.listening().map(PeerAddress::host).orElse(""));
    if (!hello.run().equals(Hello.Run.UNTOLD)) {
      out.putLong(hello.run().id()).putLong(hello.run().seconds());
    }
    Frame.end(out, start, FrameType.HELLO);
  }

  static void encode(PeerRefusal peerRefusal, ByteBuffer out) {
    int start = Frame.begin(out);
    out.put(peerRefusal.reason().code());
    putText(out, peerRefusal.because());
    Frame.end(out, start, FrameType.REFUSED);
  }

  static Hello hello(Frame frame) throws ProtocolException {
    ByteBuffer in = frame.body();
    try {
      long node = in.getLong();
      long boot = in.getLong();
      boolean member = in.get() != 0;
      var cluster = new UUID(in.getLong(), in.getLong());
      var self = new PeerIdentity(node, member ? Optional.of(cluster) : Optional.empty(), boot);
      return new Hello(
          self, Hello.Purpose.of(in.get()), in.getLong(), in.getInt(), address(in), run(in));
    } catch (BufferUnderflowException e) {
      throw new ProtocolException("a Hello that ends too early");
    }
  }

  static PeerRefusal refusal(Frame frame) throws ProtocolException {
    ByteBuffer in = frame.body();
    try {
      return new PeerRefusal(PeerRefusal.Reason.of(in.get()), text(in));
    } catch (BufferUnderflowException e) {
      throw new ProtocolException("a refusal that ends too early");
    }
  }

  private static Optional<PeerAddress> address(ByteBuffer in) {
    int port = Short.toUnsignedInt(in.getShort());
    String host = text(in);
    return port == 0 ? Optional.empty() : Optional.of(new PeerAddress(host, port));
  }

  private static Hello.Run run(ByteBuffer in) {
    return in.hasRemaining() ? new Hello.Run(in.getLong(), in.getLong()) : Hello.Run.UNTOLD;
  }

  private static void putText(ByteBuffer out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    byte[] kept = Arrays.copyOf(bytes, Math.min(bytes.length, TEXT_BYTES_MAX));
    out.putShort((short) kept.length).put(kept);
  }

  private static String text(ByteBuffer in) {
    int length = Short.toUnsignedInt(in.getShort());
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
