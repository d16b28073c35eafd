package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.control.NodeReport.MemberReport;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.raft.RoleName;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeReporterTest {

  private static final long LEADER = 1;
  private static final long FOLLOWER = 2;
  private static final long BASE = 40;
  private static final long LAST = 50;

  @Test
  void aMemberThatIsBehindTheBeginningOfTheLogMatchesNothing() {
    assertEquals(new MemberReport(true, BASE, 10), reportOfMatch(BASE));
    assertEquals(new MemberReport(true, 0, 11), reportOfMatch(BASE - 1));
  }

  private static MemberReport reportOfMatch(long match) {
    var status =
        new RaftStatus(
            RoleName.LEADER,
            1,
            LEADER,
            BASE,
            LAST,
            LAST,
            LAST,
            LAST,
            Membership.of(LEADER, FOLLOWER),
            1,
            Map.of(FOLLOWER, match),
            Set.of(FOLLOWER),
            Set.of(LEADER),
            Set.of(),
            false,
            Optional.empty(),
            0);
    return NodeReporter.member(FOLLOWER, status);
  }
}
