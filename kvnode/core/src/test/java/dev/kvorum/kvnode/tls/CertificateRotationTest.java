package dev.kvorum.kvnode.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.tls.TlsFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Safety rule S1, for three nodes that get their files at different times and restart. */
class CertificateRotationTest {

  private static final int NODES = 3;
  private static final int STEP_SECONDS = 10;
  private static final int KUBELET_SECONDS_MAX = 90;
  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
  private static final TlsSettings SETTINGS =
      TestCa.settings(
          TlsSettings.Mode.REQUIRED, new KeyFiles(Path.of("c"), Path.of("k"), Path.of("a")));
  private static final TlsSettings BRIEF =
      new TlsSettings(
          SETTINGS.mode(),
          SETTINGS.files(),
          TestCa.NAME,
          SETTINGS.newCaDelay(),
          Duration.ofSeconds(1));
  private static final List<TestCa> CAS =
      List.of(new TestCa("0"), new TestCa("1"), new TestCa("2"));

  /** A Secret's content from a second on. */
  private record Version(int second, NodeCertificates files) {}

  @Test
  void noTwoNodesAreCutOffAtATime() throws Exception {
    List<NodeCertificates> contents = contents();
    for (long seed = 0; seed < 100; seed++) {
      assertEquals(Optional.empty(), run(seed, contents, SETTINGS), "seed " + seed);
    }
  }

  @Test
  void withoutTheDelayTheyAre() throws Exception {
    List<NodeCertificates> contents = contents();
    var hasty =
        new TlsSettings(
            SETTINGS.mode(), SETTINGS.files(), TestCa.NAME, Duration.ZERO, SETTINGS.oldCaTrust());
    assertTrue(LongStream.range(0, 20).anyMatch(seed -> run(seed, contents, hasty).isPresent()));
  }

  @Test
  void aShortTrustInOldCasCountsAtAStartAndCutsNoRunningNodeOff() throws Exception {
    List<NodeCertificates> contents = contents();
    var late = CertificateRotation.start(BRIEF, contents.get(0), List.of(), BEGIN);
    Instant later = BEGIN.plusSeconds(700);
    var early = late.next(contents.get(2), BEGIN).next(contents.get(2), later);
    assertTrue(trusts(early, late));
    assertFalse(
        trusts(CertificateRotation.start(BRIEF, contents.get(2), stored(early), later), late));
  }

  /** Kubelet gives a new pod the Secret at once, and a running one a minute later. */
  @Test
  void aShortTrustAlsoEndsACaWhoseRemovalTheNodeHasNotSeenOrOnlyJust() throws Exception {
    List<NodeCertificates> contents = contents();
    var thief = CertificateRotation.start(SETTINGS, contents.get(0), List.of(), BEGIN);
    var unaware = CertificateRotation.start(SETTINGS, contents.get(1), List.of(), BEGIN);
    NodeCertificates without = contents.get(2);
    for (CertificateRotation node : List.of(unaware, unaware.next(without, BEGIN))) {
      assertTrue(trusts(CertificateRotation.start(SETTINGS, without, stored(node), BEGIN), thief));
      var brief = CertificateRotation.start(BRIEF, without, stored(node), BEGIN);
      assertFalse(trusts(brief, thief));
      assertFalse(
          trusts(CertificateRotation.start(SETTINGS, without, stored(brief), BEGIN), thief));
    }
  }

  @Test
  void aRotationUnderAWrongDateEndsOnTimeAfterItsCorrection() throws Exception {
    List<NodeCertificates> contents = contents();
    NodeCertificates rotated = contents.get(2);
    var thief = CertificateRotation.start(SETTINGS, contents.get(0), List.of(), BEGIN);
    var corrected = thief.next(rotated, BEGIN.plus(Duration.ofDays(365))).next(rotated, BEGIN);
    assertTrue(trusts(corrected, thief));

    var later = corrected.next(rotated, BEGIN.plus(Duration.ofDays(2)));
    assertEquals(rotated, later.presented());
    assertFalse(trusts(later, thief));
  }

  /** Two certificates of each CA: one with that CA alone, one with the next beside it. */
  private static List<NodeCertificates> contents() throws TlsFileException {
    List<NodeCertificates> all = new ArrayList<>();
    for (int ca = 0; ca < CAS.size(); ca++) {
      for (String more : List.of("", CAS.get((ca + 1) % CAS.size()).pem())) {
        TestCa.Issued issued = CAS.get(ca).issue();
        all.add(
            NodeCertificatesTest.check(
                issued.chainPem(), issued.keyPem(), CAS.get(ca).pem() + more));
      }
    }
    return all;
  }

  /** Returns what went wrong. One node restarts at a time, and waits until it is connected. */
  private static Optional<String> run(
      long seed, List<NodeCertificates> contents, TlsSettings settings) {
    var random = new SplittableRandom(seed);
    List<Version> secret = new ArrayList<>(List.of(new Version(-1000, contents.getFirst())));
    var nodes = new CertificateRotation[NODES];
    Arrays.fill(nodes, CertificateRotation.start(settings, contents.getFirst(), List.of(), BEGIN));
    int[] lag = random.ints(NODES, 0, KUBELET_SECONDS_MAX).toArray();
    int[] seen = new int[NODES];
    int restarted = -1;
    for (int second = 0; second < 7200; second += STEP_SECONDS) {
      Instant now = BEGIN.plusSeconds(second);
      boolean isSettled = second - secret.getLast().second() > KUBELET_SECONDS_MAX;
      if (second < 5000 && isSettled && random.nextInt(40) == 0) {
        secret.add(new Version(second, contents.get(random.nextInt(contents.size()))));
      }
      for (int node = 0; node < NODES; node++) {
        if (second - lag[node] >= secret.getLast().second()) {
          seen[node] = secret.size() - 1;
        }
        nodes[node] = nodes[node].next(secret.get(seen[node]).files(), now);
      }
      if (restarted < 0 && random.nextInt(15) == 0) {
        restarted = random.nextInt(NODES);
        seen[restarted] = secret.size() - 1;
        nodes[restarted] =
            CertificateRotation.start(
                settings, secret.getLast().files(), stored(nodes[restarted]), now);
      }
      boolean allConnected = true;
      for (int one = 0; one < NODES; one++) {
        int other = (one + 1) % NODES;
        if (!trusts(nodes[one], nodes[other]) || !trusts(nodes[other], nodes[one])) {
          allConnected = false;
          if (one != restarted && other != restarted) {
            return Optional.of(
                "nodes %d and %d can't connect at %d s".formatted(one, other, second));
          }
        }
      }
      restarted = allConnected ? -1 : restarted;
    }
    return Arrays.stream(nodes).allMatch(node -> node.presented().equals(secret.getLast().files()))
        ? Optional.empty()
        : Optional.of("the newest certificate is not presented");
  }

  /** As {@link TrustedCaFile} reads them. */
  private static List<TrustedCa> stored(CertificateRotation node) {
    return node.trusted().stream()
        .map(ca -> new TrustedCa(ca.certificate(), Instant.EPOCH, ca.replacedAt()))
        .toList();
  }

  private static boolean trusts(CertificateRotation node, CertificateRotation other) {
    return node.trust().cas().contains(other.presented().issuer());
  }
}
