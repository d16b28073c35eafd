package dev.kvorum.kvnode.control.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.control.bootstrap.BootstrapStatus.Empty;
import dev.kvorum.kvnode.control.bootstrap.BootstrapStatus.Founded;
import dev.kvorum.kvnode.control.bootstrap.BootstrapStatus.Member;
import dev.kvorum.kvnode.control.bootstrap.BootstrapStatus.Unusable;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerProbe;
import dev.kvorum.kvnode.peer.PeerResponse;
import java.net.ConnectException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The decision of a node after one look at the others. */
class BootstrapRulesTest {

  private static final List<PeerAddress> PLACES =
      List.of(new PeerAddress("a", 1), new PeerAddress("b", 1), new PeerAddress("c", 1));

  private static final BootstrapPlan PLAN = new BootstrapPlan(PLACES, 4, EngineKind.MEMORY, 3);
  private static final UUID OURS = new UUID(0, 1);
  private static final UUID THEIRS = new UUID(0, 2);
  private static final BootstrapPeer SELF = told(new Empty(1, List.of(PLAN), false));
  private static final BootstrapPeer READY = told(new Empty(2, List.of(PLAN), true));
  private static final BootstrapPeer SILENT = new BootstrapPeer.Silent("Connection refused");

  @Test
  void aNodeOfAnotherClusterIsNeitherJoinedNorFormedWith() {
    BootstrapPeer foreign = told(new Member(3, THEIRS, List.of(), PLACES.subList(0, 2), false));
    assertWaits("c:1 is a node of cluster " + THEIRS, SELF, READY, foreign);
  }

  @Test
  void ofTwoClustersNoneIsChosen() {
    BootstrapPeer one = told(new Founded(2, PLAN.record(OURS, List.of(1L, 2L, 3L))));
    BootstrapPeer other = told(new Member(3, THEIRS, PLACES, List.of(), false));
    assertWaits("more than one cluster of these addresses", SELF, one, other);
  }

  @Test
  void aDiskWithDataThatMustNotActHasData() {
    assertWaits(
        "c:1 can't take part: an old copy", SELF, READY, told(new Unusable(3, "an old copy")));
  }

  @Test
  void aWipedNodeJoinsThoughAnotherIsSilent() {
    BootstrapPeer member = told(new Member(2, OURS, List.of(), PLACES, false));
    assertEquals(new BootstrapDecision.Join(OURS), judge(SELF, member, SILENT));
  }

  /** It may have a vote, so it must not join as a new node. */
  @Test
  void aNodeThatTheClusterKnowsWaitsForTheRecordWhileASilentOneMayHaveIt() {
    BootstrapPeer newcomer = told(new Member(2, OURS, PLACES, List.of(), true));
    assertWaits("it needs the record", SELF, newcomer, SILENT);
    assertEquals(new BootstrapDecision.Join(OURS), judge(SELF, newcomer, newcomer));
    BootstrapPeer founder = told(new Member(3, OURS, PLACES, PLACES, true));
    assertEquals(new BootstrapDecision.Join(OURS), judge(SELF, newcomer, founder));
  }

  /** Nodes of the first release end the connection, but identify themselves. */
  @Test
  void aNodeThatDoesNotKnowTheQuestionIsNotTakenForASilentOne() {
    PeerProbe probe =
        place -> {
          if (place.equals(PLACES.get(1))) {
            return new PeerIdentity(7, Optional.of(THEIRS), 1);
          }
          throw new ConnectException("Connection refused");
        };
    var bootstrapPeers =
        new BootstrapPeers(
            (_, _, handler) -> handler.answered(new PeerResponse.Lost("it ended")),
            probe,
            new byte[1]);
    Map<PeerAddress, BootstrapPeer> seen = bootstrapPeers.probe(PLACES);
    assertEquals(SILENT, seen.get(PLACES.get(0)));
    assertInstanceOf(BootstrapPeer.StatusUnknown.class, seen.get(PLACES.get(1)));
    assertWaits(
        "b:1, which answers as node 7 of cluster " + THEIRS, SELF, seen.get(PLACES.get(1)), READY);
  }

  private static BootstrapPeer told(BootstrapStatus status) {
    return new BootstrapPeer.Answered(BootstrapStatus.decode(status.encode()).orElseThrow());
  }

  private static void assertWaits(String reason, BootstrapPeer... seen) {
    var wait = assertInstanceOf(BootstrapDecision.Wait.class, judge(seen));
    assertTrue(wait.reason().contains(reason), wait::reason);
  }

  private static BootstrapDecision judge(BootstrapPeer... seen) {
    Map<PeerAddress, BootstrapPeer> all = new LinkedHashMap<>();
    for (int place = 0; place < PLACES.size(); place++) {
      all.put(PLACES.get(place), seen[place]);
    }
    return new BootstrapRules(1, "127.0.0.1", PLAN).decide(all, true, new UUID(0, 3));
  }
}
