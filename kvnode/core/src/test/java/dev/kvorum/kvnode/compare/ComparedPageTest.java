package dev.kvorum.kvnode.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.compare.ComparisonReply.Page;
import dev.kvorum.kvnode.compare.ComparisonReply.Pairs;
import dev.kvorum.kvnode.compare.ComparisonRequest.ReadPage;
import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Pages of three replicas with the keys a to f, and what is found in them. */
class ComparedPageTest {
  private final FakeClock clock = new FakeClock();
  private ShardDescriptor shard = ComparisonScheduleTest.formed(1).shard(1).orElseThrow();
  private final List<Engine> engines = IntStream.range(0, 3).mapToObj(_ -> filled()).toList();

  @Test
  void equalReplicasHaveNoSuspect() {
    assertEquals("[] []", compare(2));
  }

  @Test
  void aRowIsNamedWhereverThePagesEnd() {
    damage(1, new Batch(engines.get(1).appliedIndex()).delete(key("c")));
    for (int pairs = 1; pairs <= 9; pairs++) {
      assertEquals("[1] [value c]", compare(pairs), pairs + " pairs in a page");
    }
  }

  @Test
  void aRowBehindTheLastOneIsFound() {
    put(0, "z", "v");
    for (int pairs = 1; pairs <= 9; pairs++) {
      assertEquals("[0] [value z]", compare(pairs), pairs + " pairs in a page");
    }
  }

  @Test
  void aSuspectStillVotesOnLaterPages() {
    put(0, "a", "wrong");
    put(2, "f", "wrong");
    assertEquals("[0, 2] [value a, value f]", compare(2));
  }

  @Test
  void anEarlierSuspectDoesNotOutvoteTheLastSoundReplica() {
    ClusterState state = ComparisonScheduleTest.formed(1);
    List<Long> first = List.of(shard.voters().getFirst().replica());
    var found =
        new ComparisonCommand.Compared(
            ComparisonCommand.Attempt.of(state, shard), 1, first, List.of());
    shard = found.next(state).shard(1).orElseThrow();
    assertEquals("[] []", compare(2));
    put(0, "b", "wrong");
    assertEquals("[0] [value b]", compare(2));
    put(1, "b", "wrong");
    assertEquals("[0, 1, 2] [value b]", compare(2));
  }

  @Test
  void withoutAMajorityAllAreSuspects() {
    put(0, "b", "one");
    put(1, "b", "other");
    assertEquals("[0, 1, 2] [value b]", compare(100));
  }

  @Test
  void fiveKeysAreNamedWithTheirFirstBytes() {
    List.of("A".repeat(1024), "a", "b", "c", "d", "e").forEach(key -> put(2, key, "wrong"));
    assertEquals(
        "[2] [value %s, value a, value b, value c, value d]".formatted("A".repeat(64)), compare(3));
  }

  @Test
  void anUnreadableReplicaIsTheOnlySuspect() {
    var findings = new Findings(shard);
    findings.unreadable(shard.voters().get(0));
    findings.unreadable(shard.voters().get(1));
    findings.judge(read(findings, new ReadPage(0, 0, new byte[0], 100, false), Page.class));
    assertEquals(shard.voters().subList(0, 2), findings.suspects());
  }

  @Test
  void aReplicaWithoutItsStateCantBeRead() {
    damage(0, new Batch(engines.getFirst().appliedIndex()).delete(EngineKeys.SHARD));
    assertThrows(IllegalArgumentException.class, () -> compare(2));
  }

  @Test
  void aPageEndsAfterAMegabyte() {
    List.of("a", "b", "c").forEach(key -> put(0, key, "x".repeat(600_000)));
    var request = new ReadPage(0, 0, new byte[0], 100, false);
    Page page = read(new Findings(shard), request, Page.class).get(shard.voters().getFirst());
    assertEquals(HexFormat.of().formatHex(key("c")), HexFormat.of().formatHex(page.next()));
  }

  @Test
  void aNodeKeepsOneViewWhileItIsRead() {
    var view = new ComparisonView(clock, Runnable::run);
    Function<View, Long> index = View::appliedIndex;
    view.applied(1, 7, engines.get(0));
    view.applied(2, 9, engines.get(1));
    assertEquals(Optional.empty(), view.read(1, 7, index));
    assertEquals(Optional.empty(), view.read(2, 8, index));
    for (int i = 0; i < 3; i++) {
      clock.passMillis(2_999);
      view.tick(clock.nanos());
      assertTrue(view.read(2, 9, index).isPresent());
    }
    clock.passMillis(3_000);
    view.tick(clock.nanos());
    assertEquals(Optional.empty(), view.read(2, 9, index));
  }

  @Test
  void requestsAndRepliesAreTheseBytes() {
    HexFormat hex = HexFormat.of();
    byte[] one = {9};
    Map.of(
            "8b0300000000000000", new ComparisonRequest.Propose(3),
            "8c0100000000000000020000000000000001000000090300000001",
                new ReadPage(1, 2, one, 3, true))
        .forEach(
            (text, request) -> {
              assertEquals(text, hex.formatHex(request.encode()));
              assertEquals(
                  text, hex.formatHex(ComparisonRequest.decode(hex.parseHex(text)).encode()));
            });
    Map.of(
            "01010500000000000000",
            new ComparisonReply.Proposed(5),
            "0102010500000000000000",
            new ComparisonReply.NotLeader(OptionalLong.of(5)),
            "0103010000000901000000090500000000000000",
            new Page(one, one, 5),
            "0104",
            new ComparisonReply.NotYet(),
            "0105",
            new ComparisonReply.Gone(),
            "0106",
            new ComparisonReply.Unreadable(),
            "0108",
            new ComparisonReply.Failed(),
            "01070100000001000000090500000000000000",
            new Pairs(List.of(new ComparisonReply.Pair(one, 5))))
        .forEach(
            (text, reply) -> {
              assertEquals(text, hex.formatHex(reply.encode()));
              assertEquals(
                  text, hex.formatHex(ComparisonReply.decode(hex.parseHex(text)).encode()));
            });
  }

  /** The places of the suspects among the voters, and the keys. */
  private String compare(int pairsMax) {
    var findings = new Findings(shard);
    for (Optional<byte[]> from = Optional.of(new byte[0]); from.isPresent(); ) {
      Map<Placement, Page> pages =
          read(findings, new ReadPage(0, 0, from.get(), pairsMax, false), Page.class);
      if (findings.wantsPairs(pages)) {
        var listings = read(findings, new ReadPage(0, 0, from.get(), pairsMax, true), Pairs.class);
        findings.nameKeys(pages.values(), listings.values().stream().map(Pairs::pairs).toList());
      }
      from = findings.judge(pages);
    }
    return findings.suspects().stream().map(shard.voters()::indexOf).toList()
        + " "
        + findings.keys().stream()
            .map(key -> key.kind() + " " + new String(key.key(), UTF_8))
            .toList();
  }

  private <T> Map<Placement, T> read(Findings findings, ReadPage request, Class<T> kind) {
    Map<Placement, T> answers = new LinkedHashMap<>();
    for (Placement voter : findings.readable()) {
      try (View view = engines.get(shard.voters().indexOf(voter)).view()) {
        answers.put(voter, kind.cast(new ComparedPage(view, request).read(clock)));
      }
    }
    return answers;
  }

  private void put(int replica, String key, String value) {
    damage(
        replica,
        new Batch(engines.get(replica).appliedIndex()).put(key(key), ScriptedLog.bytes(value)));
  }

  private void damage(int replica, Batch batch) {
    engines.get(replica).apply(batch);
  }

  private static byte[] key(String text) {
    return EngineKeys.data(ScriptedLog.bytes(text));
  }

  private static Engine filled() {
    Engine engine = new MemoryStore().open(1);
    var log = new ScriptedLog(ScriptedLog.machine(engine));
    List.of("a", "b", "c", "d", "e", "f").forEach(key -> log.apply(ScriptedLog.put(key, "v")));
    return engine;
  }
}
