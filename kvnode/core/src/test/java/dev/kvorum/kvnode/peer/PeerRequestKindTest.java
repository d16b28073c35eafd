package dev.kvorum.kvnode.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerRequestKindTest {
  @Test
  void releasedKindsKeepTheirBytes() {
    assertEquals(
        "01 81 82 83 84 85 86 87 88 89 8a 8b 8c 8d 8e 8f 90 91 92 93 94 95 96 97 98 99 9a 9b"
            + " 9c 9d a0 a1 a2 a3 a4 a5 a6 a7",
        Stream.of(PeerRequestKind.values())
            .map(kind -> "%02x".formatted(kind.code()))
            .sorted()
            .collect(Collectors.joining(" ")));
  }

  @Test
  void aRequestReachesOnlyItsHandlerAndAnUnknownOneNone() {
    List<PeerRequestKind.Handler> asked = new ArrayList<>();
    RequestHandler all = PeerRequestKind.dispatch(handler -> (_, _, _) -> asked.add(handler));
    all.handle(1, new byte[] {(byte) 0x87}, _ -> {});
    assertThrows(
        IllegalArgumentException.class, () -> all.handle(1, new byte[] {(byte) 0xff}, _ -> {}));
    assertThrows(IllegalArgumentException.class, () -> all.handle(1, new byte[0], _ -> {}));
    assertEquals(List.of(PeerRequestKind.Handler.CUTS), asked);
  }
}
