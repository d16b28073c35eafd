package dev.kvorum.kvnode.http.usage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.http.common.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WriteLogTest {
  private final AtomicLong dropped = new AtomicLong();

  @Test
  void aBlockedOutputHoldsNobodyUpAndIsToldWhatItMissed() {
    var open = new CompletableFuture<Void>();
    var out =
        new ByteArrayOutputStream() {
          @Override
          public void write(byte[] bytes) {
            open.join();
            writeBytes(bytes);
          }
        };
    try (var log = new WriteLog(out, new FakeClock(), dropped::addAndGet)) {
      for (int i = 0; i < 3000; i++) {
        log.add(log.newLine().put("key", "k".repeat(1000)));
      }
      open.complete(null);
    }
    List<JsonNode> lines =
        out.toString(UTF_8).lines().map(line -> Json.parse(line.getBytes(UTF_8))).toList();
    assertTrue(out.size() < WriteLog.QUEUED_BYTES_MAX + 5000);
    assertEquals(3000 - dropped.get(), lines.stream().filter(line -> line.has("key")).count());
    assertEquals(
        dropped.get(), lines.stream().mapToLong(line -> line.path("dropped").asLong()).sum());
  }

  @Test
  void aBrokenOutputIsCounted() throws IOException {
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    try (var log = new WriteLog(closed, new FakeClock(), dropped::addAndGet)) {
      log.add(log.newLine());
    }
    assertEquals(1, dropped.get());
  }
}
