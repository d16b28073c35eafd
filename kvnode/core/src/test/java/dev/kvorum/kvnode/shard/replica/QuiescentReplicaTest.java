package dev.kvorum.kvnode.shard.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ticks that a quiescent replica needs, and the events that wake it. */
class QuiescentReplicaTest {

  @TempDir Path folder;

  private TestGroup group;

  @BeforeEach
  void rest() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, TestGroup.SMALL);
    group.leader();
    group.write(group.leader(), ScriptedLog.put("k", "v"));
    group.until(() -> group.members.stream().noneMatch(member -> member.replica.wantsTicks()));
  }

  @Test
  void allOfItSayThatTheyRestAndLackNothing() {
    for (TestGroup.Member member : group.members) {
      assertTrue(member.replica.status().quiet());
      assertEquals(
          group.leader().replica.status().last(), member.replica.machine().engine().appliedIndex());
    }
  }

  @Test
  void theAgeOfAStaleReadGrowsUntilAProbeWakesIt() {
    TestGroup.Member follower = follower();
    long freshAsOf = follower.replica.freshAsOfNanos();
    group.passMillis(5_000);
    assertEquals(freshAsOf, follower.replica.freshAsOfNanos());
    follower.replica.probe();
    group.settle();
    assertEquals(group.clock.nanos(), follower.replica.freshAsOfNanos());
    assertTrue(follower.replica.wantsTicks());
  }

  @Test
  void aReadByLeaseIsProvenByARound() {
    List<ReadResult> ends = new ArrayList<>();
    group
        .leader()
        .replica
        .offer(new PendingRead(PendingRead.Proof.LEASE, Long.MAX_VALUE, ends::add));
    group.settle();
    assertTrue(assertInstanceOf(ReadResult.Granted.class, ends.getFirst()).lease().isEmpty());
  }

  @Test
  void silenceOfItsLeadersNodeEndsTheRestAndThatOfAnotherDoesNot() {
    TestGroup.Member leader = group.leader();
    TestGroup.Member follower = follower();
    TestGroup.Member other =
        group.members.stream().filter(m -> m != leader && m != follower).findFirst().orElseThrow();
    follower.replica.silent(other.node);
    group.settle();
    assertFalse(follower.replica.wantsTicks());
    group.delivers = message -> message.route().from() != leader.replica.id();
    follower.replica.silent(leader.node);
    other.replica.silent(leader.node);
    group.until(() -> follower.replica.leads() || other.replica.leads());
  }

  @Test
  void aFollowerWithUnappliedEntriesDoesNotQuiesce() {
    TestGroup.Member follower = follower();
    follower.engine.hasRoom = false;
    group.write(group.leader(), ScriptedLog.put("k", "w"));
    group.passMillis(10_000);
    assertTrue(follower.replica.wantsTicks());
    follower.engine.hasRoom = true;
    group.until(() -> group.members.stream().noneMatch(member -> member.replica.wantsTicks()));
    allOfItSayThatTheyRestAndLackNothing();
  }

  private TestGroup.Member follower() {
    return group.members.stream().filter(m -> !m.replica.leads()).findFirst().orElseThrow();
  }
}
