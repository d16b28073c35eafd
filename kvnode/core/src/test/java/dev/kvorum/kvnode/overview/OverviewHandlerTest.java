package dev.kvorum.kvnode.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.peer.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class OverviewHandlerTest {

  private final List<Runnable> threads = new ArrayList<>();
  private final List<String> replies = new ArrayList<>();
  private final Reply reply = bytes -> replies.add(new String(bytes, StandardCharsets.UTF_8));
  private final OverviewHandler handler = new OverviewHandler(threads::add);

  @Test
  void aRequestHasItsBytesAndIsAnsweredOffTheLanesThread() {
    byte[] request = new OverviewRequest(1, 2, 3).encode();
    assertEquals(
        "8a010000000000000002000000000000000300000000000000", HexFormat.of().formatHex(request));
    handler.answerWith(asked -> asked.toString().getBytes(StandardCharsets.UTF_8));
    handler.handle(7, request, reply);
    assertEquals(List.of(), replies);
    threads.forEach(Runnable::run);
    assertEquals(List.of("OverviewRequest[start=1, sample=2, event=3]"), replies);
  }

  @Test
  void aShortRequestIsRefused() {
    assertThrows(
        IllegalArgumentException.class,
        () -> handler.handle(7, new byte[] {(byte) 0x8A, 1}, reply));
  }
}
