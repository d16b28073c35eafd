package dev.kvorum.kvnode.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.CapturedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running node follows its files. */
class LiveTlsTest {

  private static final TestCa CA = new TestCa("first");
  private static final TestCa NEXT_CA = new TestCa("next");
  private static final TestCa.Issued FIRST = CA.issue();

  @TempDir private Path folder;
  private Instant now = Instant.now();

  private LiveTls start(KeyFiles files) throws IOException {
    return TestCa.live(TlsSettings.Mode.REQUIRED, files, () -> now);
  }

  @Test
  void aRenewedCertificateIsShownAtOnce() throws Exception {
    LiveTls tls = start(CA.write(folder, FIRST));
    TestCa.Issued renewed = CA.issue();
    CA.write(folder, renewed);
    tls.reload();
    assertShows(renewed, tls);
  }

  @Test
  void aNewCaIsTrustedAtOnceAndShownTenMinutesLater() throws Exception {
    LiveTls tls = start(CA.write(folder, FIRST));
    TestCa.Issued next = NEXT_CA.issue();
    assertFalse(trusts(tls, next));
    NEXT_CA.write(folder, next);
    tls.reload();
    assertTrue(trusts(tls, next));
    pass(Duration.ofSeconds(599), tls);
    assertShows(FIRST, tls);
    pass(Duration.ofSeconds(1), tls);
    assertShows(next, tls);
  }

  @Test
  void aReplacedCaIsTrustedForADayAlsoAcrossRestarts() throws Exception {
    start(CA.write(folder, FIRST));
    KeyFiles files = NEXT_CA.write(folder, NEXT_CA.issue());
    assertTrue(trusts(start(files), FIRST));
    now = now.plus(Duration.ofHours(23));
    LiveTls tls = start(files);
    assertTrue(trusts(tls, FIRST));
    pass(Duration.ofHours(1), tls);
    assertFalse(trusts(tls, FIRST));
    assertFalse(trusts(start(files), FIRST));
  }

  @Test
  void aDamagedListOfCasKeepsNoNodeFromStarting() throws Exception {
    KeyFiles files = CA.write(folder, FIRST);
    start(files);
    Path list = folder.resolve("trusted-cas");
    byte[] sound = Files.readAllBytes(list);
    for (int at = 0; at < sound.length; at += 31) {
      byte[] cut = Arrays.copyOf(sound, at);
      byte[] flipped = sound.clone();
      flipped[at] ^= 1;
      for (byte[] damaged : List.of(cut, Arrays.copyOf(cut, sound.length), flipped)) {
        Files.write(list, damaged);
        assertTrue(trusts(start(files), FIRST), "damage at " + at);
      }
    }
  }

  @Test
  void onlyUsableFilesReplaceTheCurrentOnes() throws Exception {
    LiveTls tls = start(CA.write(folder, FIRST));
    TestCa.Issued next = CA.issue();
    TestCa.Issued expired = CA.issueUntil(now.minusSeconds(1));
    TestCa.Issued foreign = NEXT_CA.issue();
    Map<String, Runnable> faults =
        Map.of(
            "is cut off",
                () ->
                    TestCa.write(folder, next.chainPem().substring(0, 99), next.keyPem(), CA.pem()),
            "is not the key", () -> TestCa.write(folder, next.chainPem(), FIRST.keyPem(), CA.pem()),
            "is empty", () -> TestCa.write(folder, next.chainPem(), next.keyPem(), ""),
            "no trusted CA", () -> CA.write(folder, foreign),
            "has expired at", () -> CA.write(folder, expired));
    for (var fault : faults.entrySet()) {
      try (var log = new CapturedLog(LiveTls.class.getName())) {
        fault.getValue().run();
        tls.reload();
        tls.reload();
        assertShows(FIRST, tls);
        assertTrue(tls.status().problem().orElseThrow().contains(fault.getKey()));
        assertEquals(1, log.with(fault.getKey()).size(), log.lines()::toString);
      }
    }
    Files.delete(folder.resolve("tls.key"));
    tls.reload();
    assertTrue(tls.status().problem().orElseThrow().endsWith("tls.key does not exist"));
    CA.write(folder, next);
    tls.reload();
    assertShows(next, tls);
    assertEquals(Optional.empty(), tls.status().problem());
  }

  @Test
  void aNodeWhoseClockIsYearsAheadStartsWarnsAndTakesNewFiles() throws Exception {
    now = now.plus(Duration.ofDays(1000));
    try (var log = new CapturedLog(CertificateLog.class.getName())) {
      LiveTls tls = start(CA.write(folder, FIRST));
      assertEquals(1, log.with("nodes go on, but clients").size());
      TestCa.Issued next = CA.issue();
      CA.write(folder, next);
      tls.reload();
      assertShows(next, tls);
    }
  }

  @Test
  void theExpiryIsLoggedWhenItHappens() throws Exception {
    try (var log = new CapturedLog(CertificateLog.class.getName())) {
      LiveTls tls = start(CA.write(folder, CA.issueUntil(now.plusSeconds(25))));
      pass(Duration.ofSeconds(10), tls);
      pass(Duration.ofSeconds(20), tls);
      assertEquals(1, log.with("expires soon").size());
      assertEquals(1, log.with("has expired").size());
    }
  }

  private void pass(Duration time, LiveTls tls) {
    now = now.plus(time);
    tls.reload();
  }

  private static boolean trusts(LiveTls tls, TestCa.Issued issued) {
    try {
      tls.checkClient(List.of(issued.certificate()));
      return true;
    } catch (CertificateException refused) {
      return false;
    }
  }

  /** In a handshake, and in its status. */
  private static void assertShows(TestCa.Issued issued, LiveTls tls) throws Exception {
    try (var pair = new ChannelPair(tls.dialPeer(), tls.acceptPeer(), Integer.MAX_VALUE)) {
      assertEquals(List.of(issued.certificate()), pair.client.peerCertificates());
    }
    assertEquals(CertificateLog.serial(issued.certificate()), tls.status().serial());
  }
}
