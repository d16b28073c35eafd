package dev.kvorum.kvnode.cli.backup.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.backup.BackupTarget;
import dev.kvorum.kvnode.cli.backup.MockS3Server;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An upload that stalls says so, and is tried again. */
@Tag("slow")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UploadWatchTest {

  private static final TestCa CA = new TestCa("store");
  private static final Duration STALL_MAX = Duration.ofSeconds(5);
  private static final int MEBIBYTE = 1 << 20;

  /** More than the buffers of two sockets hold. */
  private static final int MEBIBYTES = 48;

  @TempDir private Path folder;
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final AtomicInteger attempts = new AtomicInteger();

  @ParameterizedTest
  @CsvSource({"http, 0", "http, 48", "https, 1", "https, 48"})
  void aStoreThatFallsSilentIsReportedAndTriedAgain(String scheme, int mebibytesTaken)
      throws Exception {
    var ended = new CompletableFuture<Void>();
    try (var store =
        scheme.equals("https") ? MockS3Server.secure(CA.issue()) : MockS3Server.plain()) {
      store.answerBy(
          exchange -> {
            try (exchange) {
              if (attempts.incrementAndGet() == 1) {
                exchange.getRequestBody().readNBytes(mebibytesTaken * MEBIBYTE);
                ended.join();
              }
              exchange.getRequestBody().readAllBytes();
              exchange.sendResponseHeaders(200, -1);
            }
          });
      try {
        upload(store);
      } finally {
        ended.complete(null);
      }
    }
    assertTrue(attempts.get() > 1);
    assertTrue(warnings.getFirst().contains("/backups/part has stalled"), warnings::toString);
  }

  @Test
  void aSlowUploadMayTakeLongerThanAStall() throws Exception {
    try (var store = MockS3Server.plain()) {
      store.answerBy(
          exchange -> {
            try (exchange) {
              for (int taken = 0; taken < MEBIBYTES / 2; taken++) {
                exchange.getRequestBody().readNBytes(MEBIBYTE);
                LockSupport.parkNanos(STALL_MAX.toNanos() / 16);
              }
              exchange.getRequestBody().readAllBytes();
              exchange.sendResponseHeaders(200, -1);
            }
          });
      upload(store);
    }
    assertEquals(List.of(), warnings);
  }

  private void upload(MockS3Server store) throws IOException {
    Map<String, String> environment =
        Map.of(
            "AWS_ENDPOINT_URL",
            store.url(),
            "AWS_ACCESS_KEY_ID",
            "made-up",
            "AWS_SECRET_ACCESS_KEY",
            "made-up",
            "AWS_CA_BUNDLE",
            Files.writeString(folder.resolve("ca.crt"), CA.pem()).toString());
    var provider = new S3TargetProvider(new UploadWatch(STALL_MAX, warnings::add));
    try (BackupTarget target = provider.open("backups", environment)) {
      target.put("part", new byte[MEBIBYTES * MEBIBYTE]);
    }
  }
}
