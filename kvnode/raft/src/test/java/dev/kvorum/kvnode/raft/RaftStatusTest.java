package dev.kvorum.kvnode.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RaftStatusTest {

  private static final Membership THREE = Membership.of(1L, 2L, 3L);

  @Test
  void votersBeyondAMajorityAreSpare() {
    assertEquals(1, leader(THREE, Set.of(1L, 2L, 3L), false).spareVoters(_ -> false));
    assertEquals(0, leader(THREE, Set.of(1L, 2L), false).spareVoters(_ -> false));
    assertEquals(0, leader(THREE, Set.of(1L), false).spareVoters(_ -> false));
    assertEquals(
        2,
        leader(Membership.of(1L, 2L, 3L, 4L, 5L), Set.of(1L, 2L, 3L, 4L, 5L), false)
            .spareVoters(_ -> false));
  }

  @Test
  void learnersAreNotSpare() {
    assertEquals(
        0, leader(THREE.withLearner(4), Set.of(1L, 2L, 4L), false).spareVoters(_ -> false));
  }

  @Test
  void quiescentVotersAreSpareAlthoughTheLeaderHearsNobody() {
    assertEquals(1, leader(THREE, Set.of(1L), true).spareVoters(_ -> false));
  }

  private static RaftStatus leader(Membership members, Set<Long> caughtUp, boolean quiet) {
    return new RaftStatus(
        RoleName.LEADER,
        5,
        1,
        0,
        9,
        9,
        9,
        9,
        members,
        1,
        Map.of(),
        Set.of(),
        caughtUp,
        Set.of(),
        quiet,
        Optional.empty(),
        0);
  }
}
