package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerRefusal.Reason;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PeerAdmissionTest {

  private static final Optional<UUID> OURS = Optional.of(new UUID(0, 1));
  private static final PeerIdentity SELF = new PeerIdentity(1, OURS, 5);

  @Test
  void aMemberOfTheClusterMayTalk() {
    assertEquals(Optional.empty(), judged(SELF, new PeerIdentity(2, OURS, 3), 1));
  }

  @Test
  void anotherClusterIsRefused() {
    var other = new PeerIdentity(2, Optional.of(new UUID(0, 2)), 3);
    assertEquals(Optional.of(Reason.OTHER_CLUSTER), judged(SELF, other, 1));
  }

  @Test
  void aHelloForAnotherNodeIsRefusedAsWrongNode() {
    assertEquals(Optional.of(Reason.WRONG_NODE), judged(SELF, new PeerIdentity(2, OURS, 3), 9));
  }

  @Test
  void aCopyOfThisNodesDiskIsRefused() {
    assertEquals(Optional.of(Reason.SAME_NODE), judged(SELF, new PeerIdentity(1, OURS, 3), 1));
  }

  @Test
  void withoutAClusterOnEitherSideThereIsNothingToTalkAbout() {
    var outsider = new PeerIdentity(2, Optional.empty(), 1);
    assertEquals(Optional.of(Reason.NO_CLUSTER), judged(SELF, outsider, 1));
    assertEquals(
        Optional.of(Reason.NO_CLUSTER),
        judged(new PeerIdentity(1, Optional.empty(), 1), new PeerIdentity(2, OURS, 3), 1));
  }

  @Test
  void nodesWithoutAClusterMayAskEachOtherAndThemselves() {
    var self = new PeerIdentity(1, Optional.empty(), 1);
    for (long node : new long[] {1, 2}) {
      var asking = new PeerIdentity(node, Optional.empty(), 1);
      var hello = new Hello(asking, Hello.Purpose.ONE_SHOT, 0, 1, Optional.empty());
      assertEquals(Optional.empty(), PeerAdmission.refusal(self, hello, 0));
    }
    var member =
        new Hello(new PeerIdentity(2, OURS, 1), Hello.Purpose.ONE_SHOT, 0, 1, Optional.empty());
    assertEquals(
        Optional.of(Reason.NO_CLUSTER),
        PeerAdmission.refusal(self, member, 0).map(PeerRefusal::reason));
  }

  @Test
  void anOldDiskIsRefusedAndAReconnectIsNot() {
    Hello hello = hello(new PeerIdentity(2, OURS, 3), 1);
    assertEquals(
        Optional.of(Reason.OLD_BOOT),
        PeerAdmission.refusal(SELF, hello, 4).map(PeerRefusal::reason));
    assertEquals(Optional.empty(), PeerAdmission.refusal(SELF, hello, 3));
  }

  private static Optional<Reason> judged(PeerIdentity self, PeerIdentity other, long expected) {
    return PeerAdmission.refusal(self, hello(other, expected), 0).map(PeerRefusal::reason);
  }

  private static Hello hello(PeerIdentity other, long expected) {
    return new Hello(other, Hello.Purpose.SWIFT, expected, 1, Optional.empty());
  }
}
