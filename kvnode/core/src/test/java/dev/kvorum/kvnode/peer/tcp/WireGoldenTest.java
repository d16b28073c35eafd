package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.raft.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Nodes of two versions talk during an upgrade, so the released wire format must not change. */
class WireGoldenTest {

  private static final Hello HELLO_WITH_RUN =
      new Hello(
          new PeerIdentity(5, Optional.of(new UUID(1, 2)), 9),
          Hello.Purpose.SWIFT,
          6,
          7,
          Optional.of(new PeerAddress("node-1", 7080)),
          new Hello.Run(0x0102030405060708L, 600));

  @Test
  void aHelloKeepsItsProcessAndRunningTime() throws IOException {
    assertEquals(
        HELLO_WITH_RUN, HelloCodec.hello(Frames.next(hello(HELLO_WITH_RUN)).orElseThrow()));
  }

  @Test
  void framesAreTheReleasedBytes() {
    GoldenFiles.PEER.check("frames.golden", String.join("\n", frames()) + "\n");
  }

  private static List<String> frames() {
    List<String> lines = new ArrayList<>();
    for (Message message : Messages.oneOfEach()) {
      lines.add(line(message.getClass().getSimpleName(), Frames.raft(message)));
    }
    lines.add(line("Batch", Frames.raft(Messages.heartbeat(1), Messages.heartbeat(2))));
    var member = new PeerIdentity(0x1122334455667788L, Optional.of(new UUID(1, 2)), 9);
    var stranger = new PeerIdentity(5, Optional.empty(), 1);
    var address = Optional.of(new PeerAddress("node-1", 7080));
    lines.add(line("Hello", hello(new Hello(member, Hello.Purpose.SWIFT, 6, 3, address))));
    lines.add(
        line("Probe", hello(new Hello(stranger, Hello.Purpose.PROBE, 0, 3, Optional.empty()))));
    lines.add(
        line("Refused", Frames.refusal(new PeerRefusal(PeerRefusal.Reason.OLD_BOOT, "too old"))));
    lines.add(line("Request", Frames.of(FrameType.REQUEST, out -> out.putLong(4).put((byte) 1))));
    lines.add(
        line(
            "Reply",
            Frames.of(
                FrameType.REPLY,
                out -> out.putLong(4).put(ReplyStatus.BUSY.code()).put((byte) 2))));
    lines.add(line("Ping", Frames.of(FrameType.PING, _ -> {})));
    lines.add(line("Pong", Frames.of(FrameType.PONG, _ -> {})));
    lines.add(line("Pulse", Frames.of(FrameType.PULSE, _ -> {})));
    lines.add(line("Goodbye", Frames.of(FrameType.GOODBYE, _ -> {})));
    lines.add(line("HelloWithRun", hello(HELLO_WITH_RUN)));
    return lines;
  }

  private static byte[] hello(Hello hello) {
    return Frames.hello(hello);
  }

  private static String line(String name, byte[] frame) {
    return name + " " + HexFormat.of().formatHex(frame);
  }
}
