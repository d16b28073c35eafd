package dev.kvorum.kvnode.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.CapturedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A certificate's end is the earliest one on its chain. */
class ChainExpiryTest {

  private static final TestCa ROOT = new TestCa("root");

  @TempDir private Path folder;
  private final Instant begin = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  private Instant now = begin;

  /** The number of CAs, and the place of the certificate that ends first; the root has place 0. */
  static Stream<Arguments> chains() {
    return IntStream.rangeClosed(1, 4)
        .boxed()
        .flatMap(cas -> IntStream.rangeClosed(0, cas).mapToObj(first -> Arguments.of(cas, first)));
  }

  @ParameterizedTest
  @MethodSource("chains")
  void statusAndLogHaveTheEarliestEnd(int cas, int first) throws IOException {
    List<Instant> ends = new ArrayList<>();
    IntStream.rangeClosed(0, cas).forEach(place -> ends.add(day(place == first ? 5 : 300 - place)));
    var root = new TestCa("ca0", ends.getFirst());
    TestCa issuer = root;
    for (int place = 1; place < cas; place++) {
      issuer = issuer.intermediate("ca" + place, ends.get(place));
    }
    String name = first == cas ? "certificate" : "CA certificate \"CN=ca" + first + "\"";

    try (var log = new CapturedLog(CertificateLog.class.getName())) {
      LiveTls tls = start(root.write(folder, issuer.issueUntil(ends.getLast())));
      assertEquals(day(5), tls.status().notAfter());
      assertEquals(Collections.min(ends.subList(0, cas)), tls.status().caNotAfter());
      assertEquals(1, log.with(name + " expires soon").size(), log.lines()::toString);
      now = day(6);
      tls.reload();
      assertEquals(1, log.with(name + " has expired at " + day(5)).size(), log.lines()::toString);
    }
  }

  @Test
  void certificatesThatNoClientNeedsDoNotCount() throws IOException {
    TestCa issuer = ROOT.intermediate("issuer", day(100));
    TestCa.Issued issued = issuer.issue();
    for (String spare :
        List.of(
            ROOT.reissue(issuer, day(5)).pem(),
            ROOT.reissue(issuer, day(-5)).pem(),
            new TestCa("former root").reissue(issuer, day(-5)).pem(),
            new TestCa("unrelated", day(5)).pem())) {
      for (String chain : List.of(spare + issued.chainPem(), issued.chainPem() + spare)) {
        LiveTls tls = start(TestCa.write(folder, chain, issued.keyPem(), ROOT.pem()));
        assertEquals(day(100), tls.status().notAfter());
      }
    }
  }

  @Test
  void aRunningNodeWarnsOfAShorterChainAndRefusesAnExpiredOne() throws IOException {
    TestCa issuer = ROOT.intermediate("issuer", day(10));
    TestCa.Issued issued = issuer.issueUntil(day(100));
    LiveTls tls = start(ROOT.write(folder, issued));
    try (var log = new CapturedLog(CertificateLog.class.getName())) {
      for (int days : new int[] {5, -5}) {
        String chain =
            issued.chainPem().replace(issuer.pem(), ROOT.reissue(issuer, day(days)).pem());
        TestCa.write(folder, chain, issued.keyPem(), ROOT.pem());
        tls.reload();
        assertEquals(day(5), tls.status().notAfter());
      }
      assertEquals(1, log.with("notAfter=" + day(5)).size(), log.lines()::toString);
    }
    String problem = tls.status().problem().orElseThrow();
    assertTrue(problem.endsWith("\"CN=issuer\" that has expired at " + day(-5)), problem);
  }

  private LiveTls start(KeyFiles files) throws IOException {
    return TestCa.live(TlsSettings.Mode.REQUIRED, files, () -> now);
  }

  private Instant day(int number) {
    return begin.plus(Duration.ofDays(number));
  }
}
