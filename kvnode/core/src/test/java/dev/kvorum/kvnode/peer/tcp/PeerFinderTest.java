package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.PeerSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PeerFinderTest {

  private static final UUID OWN = new UUID(1, 1);
  private static final PeerAddress ONE = new PeerAddress("one", 1);
  private static final PeerAddress TWO = new PeerAddress("two", 1);

  private final Map<PeerAddress, PeerIdentity> there = new HashMap<>();
  private final Map<Long, PeerAddress> found = new HashMap<>();
  @AutoClose private final CapturedLog log = new CapturedLog(PeerFinder.class.getName());
  private final PeerFinder peerFinder =
      new PeerFinder(
          new LocalNode(
              new PeerSettings(
                  in(OWN, 1),
                  ONE,
                  "",
                  1,
                  PeerLimits.DEFAULT,
                  Optional.empty(),
                  HeapBudget.ofThisJvm()),
              new SimulatedAdmission.Events(new SimulatedAdmission.Listener() {}),
              () -> {},
              System::nanoTime),
          there::get,
          () -> List.of(ONE, TWO),
          _ -> true,
          found::put);

  @Test
  void eachPlaceOfAnotherClusterIsLoggedOnce() {
    there.put(ONE, in(new UUID(8, 8), 2));
    there.put(TWO, in(new UUID(9, 9), 3));
    lookRound();
    lookRound();
    assertEquals(2, log.lines().size(), log.lines()::toString);
    assertTrue(peerFinder.otherClusterFound().isPresent());
    assertEquals(Map.of(), found);

    there.put(ONE, in(OWN, 2));
    there.put(TWO, new PeerIdentity(3, Optional.empty(), 1)); // has joined no cluster yet
    lookRound();
    assertEquals(Optional.empty(), peerFinder.otherClusterFound());
    assertEquals(Map.of(2L, ONE), found);
    assertEquals(2, log.lines().size());

    there.put(ONE, in(new UUID(8, 8), 2));
    lookRound();
    assertEquals(3, log.lines().size(), "it has become so again");
  }

  private void lookRound() {
    peerFinder.probeAddress(ONE);
    peerFinder.probeAddress(TWO);
  }

  private static PeerIdentity in(UUID cluster, long node) {
    return new PeerIdentity(node, Optional.of(cluster), 1);
  }
}
