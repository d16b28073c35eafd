package dev.kvorum.kvnode.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.health.TimeStatus.ShardOutage;
import dev.kvorum.kvnode.http.TestServers;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.RangeCommand;
import dev.kvorum.kvnode.meta.StepCompleted;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code kv outage} and its routes, against two fake shards that were off for 60 days. */
@Timeout(600)
class OutageVerbsTest {
  private static final long OTHER_LEADER = 101;

  @AutoClose private final TestServers servers = new TestServers();
  private final List<ShardOutage> outages = servers.cluster.overview.outages;
  private final List<String> sent = new CopyOnWriteArrayList<>();

  @BeforeEach
  void reportOutages() {
    servers.node.shards = 3;
    // The answering node has no replica of shard 2, so another node gives the same report as its
    // leader.
    servers.cluster.overview.nodes.put(
        OTHER_LEADER,
        request ->
            new String(servers.cluster.overview.own.apply(request), StandardCharsets.UTF_8)
                .replace("\"leader\":7", "\"leader\":" + OTHER_LEADER)
                .getBytes(StandardCharsets.UTF_8));
    for (long shard = 1; shard <= 2; shard++) {
      outages.add(
          new ShardOutage(
              shard, 1_700_000_000_000L + shard, Duration.ofDays(60).toMillis(), false, 0));
    }
    servers.cluster.decisions = (shard, decision, _) -> apply(shard, decision);
  }

  @Test
  void anOutageIsListedAndMeasured() throws IOException {
    assertEquals(
        "2023-11-14T22:13:20Z  2024-01-13T22:13:20Z  60 days  undecided  2       default",
        run(0, "outage").out().lines().toList().get(1));
    assertEquals(
        """
        {"outages":[{"fromMillis":1700000000001,"toMillis":1705184000002,"counting":false,\
        "keyspaces":["default"],"shards":["1","2"]}],"unknownShards":[]}
        """,
        run(0, "outage --json").out());
    servers.cluster.overview.date = new TimeStatus.OwnDate(0, -2_500, false, true);
    List<String> metrics = servers.admin("GET /metrics").text().lines().toList();
    assertTrue(metrics.contains("kvorum_undecided_outage_seconds 5184000.0"));
    assertTrue(metrics.contains("kvorum_clock_offset_seconds -2.5"));
    assertTrue(metrics.contains("kvorum_date_disputed 1.0"));
  }

  @Test
  void aStepBackAndTheLastCountedOutageAreShown() throws IOException {
    outages.clear();
    outages.add(new ShardOutage(1, 0, 7_190_000, false, 7_200_000));
    servers.cluster.overview.counted.add(new TimeStatus.CountedOutage(1, 0, 60_000));
    servers.cluster.overview.counted.add(new TimeStatus.CountedOutage(2, 600_000, 300_000));
    String text = run(0, "outage").out();
    assertTrue(
        text.contains(
            "counted: 5 min, from 1970-01-01T00:10:00Z to 1970-01-01T00:15:00Z, in default."),
        text);
    assertTrue(text.contains("The date had gone back by 2 h before the undecided"), text);
    assertEquals(
        """
        {"outages":[{"fromMillis":0,"toMillis":7190000,"counting":false,"keyspaces":["default"],\
        "shards":["1"],"stepBackMillis":7200000}],"unknownShards":[],"lastCounted":{"fromMillis":600000,\
        "toMillis":900000,"counting":false,"keyspaces":["default"],"shards":["2"]}}
        """,
        run(0, "outage --json").out());
    String warnings = servers.admin("GET /admin/overview").text();
    assertTrue(
        warnings.contains("gone back by 2 h before, so it may only have returned."), warnings);
  }

  @ParameterizedTest
  @CsvSource({"count, COUNT", "dismiss, DISMISS"})
  void aDecisionNeedsConsentAndGoesToTheOpenRaftShards(String verb, String decision)
      throws IOException {
    run(0, "keyspaces create carts --mode leaderless --shards 1");
    run(0, "keyspaces create old --shards 1");
    run(0, "keyspaces drop old --yes");
    assertEquals(400, servers.admin("POST /admin/outages/count").status());
    assertTrue(answer("yes", 3, "outage " + verb).err().contains("60 days"));
    assertEquals(List.of(), sent);

    answer(verb, 0, "outage " + verb);
    assertEquals("No outage awaits a decision.\n", run(0, "outage " + verb).out());
    assertEquals(List.of(decision + " 1", decision + " 2"), sent.stream().sorted().toList());
  }

  @Test
  void aShardWithoutALeaderIsNamedAndTheOtherDecides() {
    servers.cluster.overview.nodes.clear();
    servers.cluster.decisions =
        (shard, decision, _) -> shard == 2 ? new Outcome.NoLeader() : apply(shard, decision);
    assertUnconfirmed("2");
    assertEquals(List.of("COUNT 1"), sent);
    for (String command : List.of("outage", "outage count --yes")) {
      Typed typed = run(3, command);
      assertEquals("", typed.out());
      assertTrue(typed.err().contains("no leader has answered: 2"), typed.err());
    }
  }

  @Test
  void anOutageThatStaysUndecidedIsNoSuccess() {
    servers.cluster.decisions = (_, _, _) -> new Outcome.Replaced(1);
    assertUnconfirmed("1, 2");
  }

  @Test
  void aShardThatSplitsMeanwhileIsNotConfirmed() {
    run(0, "shards set 3 --no-wait");
    servers.cluster.decisions =
        (shard, decision, _) -> {
          if (shard == 1) {
            ClusterState state = servers.cluster.state();
            long epoch = state.shard(shard).orElseThrow().epoch();
            servers.cluster.change(
                new RangeCommand.BeginSplit(
                    state.operations().getFirst().id(), shard, epoch, 1 << 30));
            servers.cluster.change(new StepCompleted(shard, epoch + 1, 0));
          }
          return apply(shard, decision);
        };
    assertUnconfirmed("1, 3");
  }

  private Outcome.OfWrite apply(long shard, TimeCommand.Decision decision) {
    sent.add(decision + " " + shard);
    outages.removeIf(outage -> outage.shard() == shard);
    return new Outcome.Replaced(1);
  }

  private void assertUnconfirmed(String shards) {
    String message = run(4, "outage count --yes").err();
    assertTrue(message.contains("have not confirmed the decision: " + shards + "."), message);
  }

  private Typed run(int code, String command) {
    return answer("", code, command);
  }

  private Typed answer(String input, int code, String command) {
    Typed typed =
        Typed.with("KVORUM_ADMIN", servers.adminUrl()).in(input.getBytes(StandardCharsets.UTF_8));
    assertEquals(code, typed.run(command.split(" ")), () -> typed.out() + typed.err());
    return typed;
  }
}
