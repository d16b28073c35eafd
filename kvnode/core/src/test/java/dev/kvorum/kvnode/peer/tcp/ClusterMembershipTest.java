package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.peer.PeerAdmissionVoters;
import dev.kvorum.kvnode.peer.PeerRefusal;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterMembershipTest {

  private static final long SELF = 1;
  private static final PeerRefusal OLD =
      new PeerRefusal(PeerRefusal.Reason.OLD_BOOT, "an old copy");
  private static final PeerRefusal REMOVED =
      new PeerRefusal(PeerRefusal.Reason.REMOVED, "it has left");

  private final ClusterMembership clusterMembership = new ClusterMembership(SELF);

  @Test
  void oneRefusalSuspendsAndProvesNothing() {
    electorate(1, 2, 3);
    assertTrue(clusterMembership.refused(2, OLD));
    assertTrue(clusterMembership.isSuspended());
    assertOpen(refuses(2, OLD));
  }

  @Test
  void aMajorityProvesIt() {
    electorate(1, 2, 3, 4, 5);
    clusterMembership.refused(2, OLD);
    assertOpen(refuses(2, OLD), letsIn(3), refuses(4, OLD));
    assertEquals(
        new ClusterMembership.Verdict.Ended(REMOVED),
        verdict(refuses(2, OLD), letsIn(3), refuses(4, OLD), refuses(5, REMOVED)));
  }

  /** Otherwise an old copy and a node that has forgotten its later boots would be two of three. */
  @Test
  void itsOwnAnswerDoesNotCount() {
    electorate(1, 2, 3);
    assertEquals(List.of(2L, 3L), clusterMembership.nodesToPoll());
    clusterMembership.refused(2, OLD);
    assertOpen(letsIn(SELF), letsIn(3));
    assertMember(letsIn(2), letsIn(3));
  }

  @Test
  void anOverruledNodeIsIgnoredUntilItHasAdmittedThisOne() {
    electorate(1, 2, 3, 4, 5);
    clusterMembership.refused(2, OLD);
    List<AdmissionAnswer> others = List.of(letsIn(3), letsIn(4), letsIn(5));
    assertInstanceOf(ClusterMembership.Verdict.Member.class, clusterMembership.verdict(others));
    clusterMembership.resume(others);
    assertFalse(clusterMembership.refused(2, OLD), "it would never take part again");
    assertTrue(clusterMembership.refused(3, OLD));
    clusterMembership.resume(others);
    clusterMembership.admitted(2);
    assertTrue(clusterMembership.refused(2, OLD));
  }

  /** The new node 9 is at the addresses of the voters 3, 4 and 5, which have left. */
  @Test
  void aRemovedNodeEndsThoughFewerNodesAreLeftThanAMajorityOfItsMap() {
    electorate(1, 2, 3, 4, 5);
    clusterMembership.refused(2, REMOVED);
    var atThree = new AdmissionAnswer(3, 9, Optional.of(REMOVED));
    var atFour = new AdmissionAnswer(4, 9, Optional.of(REMOVED));
    var atFive = new AdmissionAnswer(5, 9, Optional.of(REMOVED));
    assertOpen(refuses(2, REMOVED), atThree, atFour);
    assertOpen(atThree, atFour, atFive);
    assertEquals(
        new ClusterMembership.Verdict.Ended(REMOVED),
        verdict(refuses(2, REMOVED), atThree, atFour, atFive));
  }

  /** Four voters among five nodes may become five again; among four nodes they become three. */
  @ParameterizedTest
  @CsvSource({"3,3,2", "3,4,2", "4,4,2", "4,5,3", "5,5,3", "6,6,3", "6,7,4"})
  void aVoterThatMetaIsAboutToDemoteDoesNotCount(int voters, int nodes, int needed) {
    List<Long> all = LongStream.rangeClosed(1, nodes).boxed().toList();
    clusterMembership.setAdmissionVoters(new PeerAdmissionVoters(all.subList(0, voters), all, all));
    clusterMembership.refused(2, REMOVED);
    AdmissionAnswer[] refusals =
        LongStream.range(2, 2 + needed)
            .mapToObj(node -> refuses(node, REMOVED))
            .toArray(AdmissionAnswer[]::new);
    assertOpen(Arrays.copyOf(refusals, needed - 1));
    assertEquals(new ClusterMembership.Verdict.Ended(REMOVED), verdict(refusals));
  }

  /** Otherwise anybody who controls the other address could end it, and its data would be lost. */
  @Test
  void oneRefusalNeverEndsANodeThatHoldsReplicas() {
    clusterMembership.setAdmissionVoters(
        new PeerAdmissionVoters(List.of(2L), List.of(1L, 2L), List.of(1L, 2L)));
    clusterMembership.refused(2, REMOVED);
    assertOpen(refuses(2, REMOVED));
    assertMember(letsIn(2));
    clusterMembership.setAdmissionVoters(
        new PeerAdmissionVoters(List.of(2L), List.of(1L, 2L), List.of(2L)));
    assertEquals(new ClusterMembership.Verdict.Ended(REMOVED), verdict(refuses(2, REMOVED)));
  }

  /** Its disk has the only copy of meta. */
  @Test
  void nobodyEndsTheOnlyVoter() {
    clusterMembership.setAdmissionVoters(
        new PeerAdmissionVoters(List.of(SELF), List.of(1L, 2L, 3L), List.of(1L, 2L, 3L)));
    assertEquals(List.of(2L, 3L), clusterMembership.nodesToPoll());
    clusterMembership.refused(2, REMOVED);
    assertOpen(refuses(2, REMOVED), refuses(3, REMOVED));
    assertMember(letsIn(2), letsIn(3));
  }

  @Test
  void aNewNodeAtTheAddressOfAVoterAnswersForIt() {
    electorate(1, 2, 3);
    clusterMembership.refused(2, OLD);
    assertMember(letsIn(2), new AdmissionAnswer(3, 9, Optional.empty()));
    assertOpen(letsIn(2), new AdmissionAnswer(AdmissionAnswer.UNKNOWN_PLACE, 9, Optional.empty()));
    assertOpen(letsIn(2), new AdmissionAnswer(3, 2, Optional.empty()));
  }

  @Test
  void aNodeWaitsIfVotersAdmitItAndOthersRefuseIt() {
    clusterMembership.setAdmissionVoters(
        new PeerAdmissionVoters(List.of(1L, 2L, 3L), List.of(1L, 2L, 3L, 4L, 5L), List.of(1L)));
    clusterMembership.refused(4, OLD);
    assertOpen(letsIn(2), letsIn(3), refuses(4, OLD), refuses(5, OLD));
    assertMember(letsIn(2), letsIn(3), refuses(4, OLD));
  }

  @Test
  void aNodeWithoutAMapWaits() {
    clusterMembership.refused(2, REMOVED);
    assertOpen(refuses(2, REMOVED));
  }

  private void electorate(long... voters) {
    List<Long> all = LongStream.of(voters).boxed().toList();
    clusterMembership.setAdmissionVoters(new PeerAdmissionVoters(all, all, all));
  }

  private static AdmissionAnswer letsIn(long node) {
    return new AdmissionAnswer(node, node, Optional.empty());
  }

  private static AdmissionAnswer refuses(long node, PeerRefusal peerRefusal) {
    return new AdmissionAnswer(node, node, Optional.of(peerRefusal));
  }

  private ClusterMembership.Verdict verdict(AdmissionAnswer... voices) {
    return clusterMembership.verdict(List.of(voices));
  }

  private void assertOpen(AdmissionAnswer... voices) {
    assertInstanceOf(ClusterMembership.Verdict.Open.class, verdict(voices));
  }

  private void assertMember(AdmissionAnswer... voices) {
    assertInstanceOf(ClusterMembership.Verdict.Member.class, verdict(voices));
  }
}
