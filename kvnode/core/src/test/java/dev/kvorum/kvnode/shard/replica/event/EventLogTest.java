package dev.kvorum.kvnode.shard.replica.event;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.Checkout;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.raft.LeadershipReason;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.TestGroup.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.logging.Level;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each line of the log comes from the change that it tells of, on one node. */
class EventLogTest {

  @TempDir private Path folder;
  private final CapturedLog logged = new CapturedLog(EventLog.class.getName());
  private TestGroup group;

  @AfterEach
  void close() {
    logged.close();
    if (group != null) {
      group.close();
    }
  }

  @Test
  void anElectionIsLoggedByItsLeaderOnly() {
    Member leader = leaderOfThree();
    group.passMillis(2_000);
    assertEquals(
        List.of("leader elected" + shardAndTerm(leader) + " reason=election-timeout"),
        logged.lines());
  }

  @Test
  void aTransferIsLoggedOnBothNodes() {
    Member leader = leaderOfThree();
    Member next = follower(leader);
    group.passMillis(100);
    String before = shardAndTerm(leader);
    logged.clear();
    leader.replica.transferLeadership(OptionalLong.of(next.replica.id()));
    group.until(next.replica::leads);
    assertEquals(
        List.of(
            "leader stepped down" + before + " reason=transfer",
            "leader elected" + shardAndTerm(next) + " reason=transfer"),
        logged.lines());
  }

  @Test
  void aLeaderThatIsCutOffHasLostItsQuorum() {
    Member leader = leaderOfThree();
    String before = shardAndTerm(leader);
    group.delivers = _ -> false;
    group.until(() -> !leader.replica.leads());
    assertEquals(
        List.of("leader stepped down" + before + " reason=lost-quorum"),
        logged.startingWith("leader stepped down"));
  }

  @Test
  void aLeaderStepsDownForANewerTerm() {
    Member leader = leaderOfThree();
    String before = shardAndTerm(leader);
    long term = leader.replica.status().term();
    var route =
        new Message.Route(group.shard.id(), follower(leader).replica.id(), leader.replica.id());
    leader.replica.deliver(new Message.HeartbeatReply(route, term + 5, 0));
    group.settle();
    assertEquals(
        List.of("leader stepped down" + before + " reason=newer-term"),
        logged.startingWith("leader stepped down"));
  }

  @Test
  void aCommittedMembershipChangeIsLoggedWithItsDifference() {
    Member leader = leaderOfThree();
    group.passMillis(100);
    Member changed = follower(leader);
    long id = changed.replica.id();
    Membership all = leader.replica.status().members();
    group.delivers = _ -> false;
    changeMembers(leader, all.without(id));
    group.passMillis(50);
    assertEquals(List.of(), logged.startingWith("membership changed"));
    group.delivers = _ -> true;
    awaitMembershipLine(1);
    changeMembers(leader, all.withLearner(id));
    awaitMembershipLine(2);
    group.until(() -> leader.replica.status().caughtUp().contains(id));
    changeMembers(leader, all);
    awaitMembershipLine(3);
    String start = "membership changed" + shardAndTerm(leader);
    String others = nodes(all.without(id));
    assertEquals(
        List.of(
            start + " removed=" + changed.node + " voters=" + others,
            start + " added=" + changed.node + " voters=" + others,
            start + " promoted=" + changed.node + " voters=" + nodes(all)),
        logged.startingWith("membership changed"));
  }

  private static void changeMembers(Member leader, Membership next) {
    leader.replica.changeMembership(next.at(leader.replica.status().members().epoch() + 1));
  }

  private void awaitMembershipLine(int count) {
    group.until(() -> logged.startingWith("membership changed").size() == count);
  }

  private String nodes(Membership members) {
    return members.voters().stream()
        .map(voter -> Long.toString(group.map.nodeOf(voter).orElseThrow()))
        .collect(Collectors.joining(","));
  }

  @Test
  void aLeaderThatIsRemovedLogsTheMembershipAndItsReason() {
    Member leader = leaderOfThree();
    group.passMillis(100);
    Membership now = leader.replica.status().members();
    logged.clear();
    leader.replica.changeMembership(now.without(leader.replica.id()).at(now.epoch() + 1));
    group.until(() -> !leader.replica.leads());
    assertEquals(1, logged.startingWith("membership changed").size(), logged.lines()::toString);
    assertTrue(logged.startingWith("leader stepped down").getFirst().endsWith(" reason=removed"));
  }

  @Test
  void anEarlierChangeIsNotLoggedAgainAfterARestart() {
    Member leader = leaderOfThree();
    group.passMillis(100);
    Membership now = leader.replica.status().members();
    leader.replica.changeMembership(now.at(now.epoch() + 1));
    group.until(() -> !logged.startingWith("membership changed").isEmpty());
    logged.clear();
    group.members.forEach(Member::kill);
    group.members.forEach(Member::open);
    group.write(group.leader(), put("k", "v"));
    assertEquals(1, logged.startingWith("leader elected").size());
    assertEquals(List.of(), logged.startingWith("membership changed"));
  }

  @Test
  void aSnapshotIsLoggedByItsSenderAndItsReceiverWithItsSize() {
    Member leader = leaderOfThree();
    Member behind = follower(leader);
    long id = behind.replica.id();
    group.delivers = message -> message.route().to() != id && message.route().from() != id;
    for (int i = 0; i < 200; i++) {
      group.write(leader, put("key-" + i % 50, "-".repeat(100)));
    }
    group.passMillis(50);
    group.delivers =
        message -> !(message instanceof Message.SnapshotChunk chunk) || chunk.offset() == 0;
    group.until(() -> group.sent.stream().anyMatch(message -> !group.delivers.test(message)));
    group.delivers = _ -> true; // the next chunk comes when it is sent again
    group.until(() -> !logged.startingWith("snapshot installed").isEmpty());
    group.until(() -> !logged.startingWith("snapshot sent").isEmpty());
    long bytes =
        group.sent.stream()
            .filter(Message.SnapshotChunk.class::isInstance)
            .map(Message.SnapshotChunk.class::cast)
            .toList()
            .getLast()
            .total();
    String size = " bytes=" + bytes + " millis=";
    assertLine("snapshot sent" + shardAndTerm(leader) + " to=" + behind.node + size);
    assertLine("snapshot installed" + shardAndTerm(leader) + " from=" + leader.node + size);
  }

  private void assertLine(String beginning) {
    List<String> found = logged.startingWith(beginning);
    assertEquals(1, found.size(), () -> beginning + " in " + logged.lines());
    long millis = Long.parseLong(found.getFirst().substring(beginning.length()));
    assertTrue(millis >= 500 && millis < 5_000, found::toString);
  }

  @Test
  void aLogThatIsWrittenSlowlyIsAWarningThatComesAgainWhenTheWaitHasDoubled() {
    Member leader = leaderOfThree();
    group.passMillis(100);
    logged.clear();
    follower(leader).holdsLog = true;
    group.offer(leader, put("k", "v"));
    group.passMillis(900);
    assertEquals(List.of(), logged.lines());
    group.passMillis(3_500);
    String line = "slow disk shard=" + group.shard.id() + " operation=log-write millis=";
    assertEquals(List.of(line + 1000, line + 2000, line + 4000), logged.lines());
    assertEquals(Level.WARNING, logged.records().getFirst().getLevel());
  }

  @Test
  void anEngineWithoutRoomIsASlowDisk() {
    Member leader = leaderOfThree();
    group.passMillis(100);
    leader.engine.hasRoom = false;
    group.offer(leader, put("k", "v"));
    group.passMillis(1_500);
    assertEquals(
        List.of("slow disk shard=" + group.shard.id() + " operation=engine-flush millis=1000"),
        logged.startingWith("slow disk"));
  }

  @Test
  void aProcessThatWasStoppedHasNoSlowDisk() {
    Member leader = leaderOfThree();
    group.passMillis(100);
    leader.holdsLog = true;
    group.offer(leader, put("k", "v"));
    group.passMillis(20);
    group.clock.passMillis(60_000);
    group.passMillis(20);
    leader.holdsLog = false;
    group.passMillis(2_000);
    assertEquals(List.of(), logged.startingWith("slow disk"));
  }

  @Test
  void aQuiescentShardLogsNothing() {
    Member leader = leaderOfThree();
    group.until(() -> group.members.stream().noneMatch(member -> member.replica.wantsTicks()));
    logged.clear();
    group.passMillis(5_000);
    group.write(leader, put("k", "v"));
    group.passMillis(5_000);
    assertEquals(List.of(), logged.lines());
  }

  @Test
  void hundredsOfElectionsAreAFewLinesAndANumber() {
    var clock = new FakeClock();
    var log = new EventLog(clock, new ClusterMap());
    for (int shard = 1; shard <= 300; shard++) {
      log.leaderElected(shard, 7, LeadershipReason.ELECTION_TIMEOUT);
    }
    log.clockJump(-5_000);
    assertEquals(LogLimit.LINES_MAX, logged.startingWith("leader elected").size());
    assertEquals(
        List.of("clock jump millis=-5000"),
        logged.startingWith("clock jump"),
        "each event has its own limit");
    assertEquals(301, log.recent().after(0).size(), "the overview gets all");
    clock.passMillis(LogLimit.PERIOD.toMillis() - 1);
    log.tick(clock.nanos());
    assertEquals(List.of(), logged.startingWith("lines left out"));
    clock.passMillis(1);
    log.tick(clock.nanos());
    log.tick(clock.nanos());
    assertEquals(
        List.of("lines left out count=290 event=leader-elected"),
        logged.startingWith("lines left out"));
    log.leaderElected(5, 8, LeadershipReason.TRANSFER);
    assertEquals("leader elected shard=5 term=8 reason=transfer", logged.lines().getLast());
  }

  @Test
  void onlyTheLastEventsAreKept() {
    var log = new EventLog(new FakeClock(), new ClusterMap());
    for (int millis = 1; millis <= 1200; millis++) {
      log.clockJump(millis);
    }
    assertEquals(RecentEvents.EVENTS_MAX, log.recent().after(0).size());
    assertEquals(
        List.of("millis=1199", "millis=1200"),
        log.recent().after(1198).stream().map(RecentEvents.Event::fields).toList());
  }

  @Test
  void theManualExplainsEachLine() throws IOException {
    String manual = Files.readString(Checkout.file("docs/reference/logs.md"));
    for (LogEvent event : LogEvent.values()) {
      assertTrue(manual.contains("`" + event.text() + "`"), event::text);
    }
  }

  private Member leaderOfThree() {
    group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, TestGroup.SMALL);
    return group.leader();
  }

  private Member follower(Member leader) {
    return group.members.stream().filter(member -> member != leader).findFirst().orElseThrow();
  }

  private String shardAndTerm(Member member) {
    RaftStatus status = member.replica.status();
    return " shard=" + group.shard.id() + " term=" + status.term();
  }
}
