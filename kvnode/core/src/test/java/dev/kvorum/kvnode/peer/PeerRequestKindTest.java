package dev.kvorum.kvnode.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerRequestKindTest {
  @Test
  void releasedKindsKeepTheirBytesAndLevels() {
    assertEquals(
        Map.of(
            1,
            "01 81 82 83 84 85 90",
            2,
            "86 87 88 89 8d 8e 8f 91 92 a0 a1 a2 a3 a4",
            3,
            "8a 8b 8c a5 a6 a7",
            4,
            "93 94 95 96 97 98 99",
            5,
            "9a",
            6,
            "9b"),
        Stream.of(PeerRequestKind.values())
            .sorted(Comparator.comparing(PeerRequestKind::code))
            .collect(
                Collectors.groupingBy(
                    PeerRequestKind::level,
                    Collectors.mapping(
                        kind -> "%02x".formatted(kind.code()), Collectors.joining(" ")))));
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
