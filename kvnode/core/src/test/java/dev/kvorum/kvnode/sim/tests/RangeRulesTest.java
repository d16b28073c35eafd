package dev.kvorum.kvnode.sim.tests;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.RangeDeletion;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.RangeListing;
import dev.kvorum.kvnode.sim.world.EventQueue;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Listings and range deletions in whole clusters. Keys are text with a character for each byte. */
@Tag("gate")
class RangeRulesTest {

  private static final String LETTERS = "\0/aÿ";

  private enum Mode {
    FIRST_LEVEL,
    RAFT,
    LEADERLESS
  }

  record Setup(Mode mode, EngineKind engine) {}

  private final SplittableRandom random = new SplittableRandom(1);
  private final NavigableSet<String> keys = new TreeSet<>();
  private DirectedCluster cluster;
  private String keyspace = ClusterState.DEFAULT_KEYSPACE;

  static Stream<Setup> setups() {
    return Stream.concat(
        Stream.of(EngineKind.values()).map(engine -> new Setup(Mode.RAFT, engine)),
        Stream.of(Mode.FIRST_LEVEL, Mode.LEADERLESS)
            .map(mode -> new Setup(mode, EngineKind.MEMORY)));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @MethodSource("setups")
  void listingsAgreeWithASortedSetBeforeAndAfterDeletions(Setup setup) {
    begin(setup);
    for (String prefix : List.of("a/", "ÿ", "\0a")) {
      for (int i = 0; i < 25; i++) {
        assertListing(text(0, 1), text(0, 2), Direction.values()[i % 2]);
      }
      int before = keys.size();
      keys.removeIf(key -> key.startsWith(prefix));
      assertTrue(keys.size() < before);
      assertEquals(
          new RangeDeletion.Deleted(before - keys.size(), Optional.empty()),
          delete(KeyRange.prefix(bytes(prefix)), 5 * EventQueue.SECOND));
      assertListing("", "", Direction.FORWARD);
    }
  }

  @ParameterizedTest
  @MethodSource("setups")
  void aDeletionWithoutTimeGetsOnAndNamesItsRest(Setup setup) {
    begin(setup);
    long deleted = 0;
    for (Optional<KeyRange> rest = Optional.of(KeyRange.ALL); rest.isPresent(); ) {
      var part = assertInstanceOf(RangeDeletion.Deleted.class, delete(rest.get(), 0));
      assertTrue(part.keys() > 0 && (part.keys() < keys.size() || setup.mode() == Mode.RAFT));
      deleted += part.keys();
      rest = part.rest();
    }
    assertEquals(keys.size(), deleted);
  }

  @Test
  void aKeyThatIsWrittenAfterItsPageWasReadStays() {
    begin(new Setup(Mode.RAFT, EngineKind.MEMORY));
    SimNode node = cluster.node(0);
    String written = keys.first();
    RangeDeletion.Result result =
        cluster.ask(
            node,
            (store, until) -> {
              RangeDeletion.Pages pages =
                  (name, request, pageUntil) -> {
                    ScanResult page = store.scan(name, request, pageUntil);
                    assertInstanceOf(
                        Outcome.Replaced.class,
                        store.write(name, put(written, OptionalLong.empty()), until));
                    return page;
                  };
              return new RangeDeletion(
                      store, pages, () -> true, node.requestThreads(), node.clock(), 1000)
                  .run(keyspace, KeyRange.ALL, until);
            });
    assertEquals(new RangeDeletion.Deleted(keys.size() - 1, Optional.empty()), result);
    keys.retainAll(List.of(written));
    assertListing("", "", Direction.FORWARD);
  }

  @Test
  void aKeyThatIsWrittenWhileItsShardDeletesStays() {
    begin(new Setup(Mode.RAFT, EngineKind.MEMORY));
    SimNode node = cluster.node(0);
    String written = keys.last();
    int[] checks = {0};
    RangeDeletion.Result result =
        cluster.ask(
            node,
            (store, until) -> {
              BooleanSupplier writesAfterTheFirstRound =
                  () ->
                      ++checks[0] != 2
                          || store.write(keyspace, put(written, OptionalLong.empty()), until)
                              instanceof Outcome.Replaced;
              return new RangeDeletion(
                      store,
                      store::scan,
                      writesAfterTheFirstRound,
                      node.requestThreads(),
                      node.clock(),
                      7)
                  .run(keyspace, KeyRange.ALL, until);
            });
    assertEquals(new RangeDeletion.Deleted(keys.size() - 1, Optional.empty()), result);
    assertEquals(2, checks[0], "no further page was read");
    keys.retainAll(List.of(written));
    assertListing("", "", Direction.FORWARD);
  }

  @Test
  void aDeletionGoesOnPageByPageAfterASplit() {
    begin(new Setup(Mode.RAFT, EngineKind.MEMORY));
    SimNode node = cluster.node(0);
    int[] checks = {0};
    BooleanSupplier awaitsTheSplit =
        () -> {
          while (checks[0] == 1 && cluster.shards().size() == 3) {
            node.clock().sleepNanos(this, EventQueue.SECOND);
          }
          return ++checks[0] > 0;
        };
    List<RangeDeletion.Result> results =
        cluster.begin(
            node,
            (store, until) ->
                new RangeDeletion(
                        store, store::scan, awaitsTheSplit, node.requestThreads(), node.clock(), 7)
                    .run(keyspace, KeyRange.ALL, until + 60 * EventQueue.SECOND));
    cluster.pass(1_000);
    cluster.reshard(4);
    cluster.until("it ends", () -> !results.isEmpty());
    assertEquals(List.of(new RangeDeletion.Deleted(keys.size(), Optional.empty())), results);
    assertTrue(checks[0] > 2);
    keys.clear();
    assertListing("", "", Direction.FORWARD);
  }

  @Test
  void expiredKeysMakeNoFolderAndAreNotCounted() {
    begin(new Setup(Mode.RAFT, EngineKind.MEMORY));
    assertInstanceOf(Outcome.Created.class, cluster.write(put("old/1", OptionalLong.of(1000))));
    cluster.pass(5_000);
    assertListing("", "/", Direction.FORWARD);
    assertEquals(
        new RangeDeletion.Deleted(keys.size(), Optional.empty()),
        delete(KeyRange.ALL, 5 * EventQueue.SECOND));
  }

  private void begin(Setup setup) {
    cluster =
        DirectedCluster.of(
            new Scenario.Shape(3, 3, 3, setup.engine()),
            DirectedCluster.ROOMY,
            DirectedCluster.WAL);
    if (setup.mode() != Mode.FIRST_LEVEL) {
      cluster.raiseLevel();
    }
    if (setup.mode() == Mode.LEADERLESS) {
      keyspace = "carts";
      cluster.createKeyspace(keyspace, 3, KeyspaceMode.LEADERLESS, _ -> true);
      cluster.until("it serves", () -> cluster.isServing(keyspace));
    }
    cluster.pass(5_000);
    while (keys.size() < 100) {
      String key = text(1, 4);
      keys.add(key);
      cluster.ask(
          cluster.node(0),
          (store, until) -> store.write(keyspace, put(key, OptionalLong.empty()), until));
    }
  }

  private void assertListing(String prefix, String delimiter, Direction direction) {
    Projection.Content content = Projection.Content.values()[random.nextInt(2)];
    var projection = new Projection(content, prefix.length(), bytes(delimiter));
    var request =
        new ScanRequest(
            KeyRange.prefix(bytes(prefix)),
            direction,
            Consistency.LINEARIZABLE,
            random.nextInt(1, 20),
            1 << 20,
            projection);
    List<String> names = new ArrayList<>();
    for (Optional<KeyRange> rest = Optional.of(request.range()); rest.isPresent(); ) {
      ScanRequest next = request.within(rest.get());
      var page =
          (ScanResult.Page)
              cluster.ask(cluster.node(1), (store, until) -> store.scan(keyspace, next, until));
      for (ScanResult.Row row : page.rows()) {
        String key = new String(row.key(), ISO_8859_1);
        Optional<String> folder =
            projection.folderOf(row.key()).map(bytes -> new String(bytes, ISO_8859_1));
        boolean hasValue = content == Projection.Content.VALUES && folder.isEmpty();
        assertEquals(hasValue ? key : "", new String(row.value(), ISO_8859_1));
        assertEquals(key.length(), row.valueBytes());
        names.add(folder.orElse(key));
      }
      rest = page.more();
    }
    assertEquals(
        (direction == Direction.FORWARD ? keys : keys.descendingSet())
            .stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> RangeListing.name(key, prefix, delimiter))
                .distinct()
                .toList(),
        names);
  }

  private RangeDeletion.Result delete(KeyRange range, long nanos) {
    SimNode node = cluster.node(2);
    return cluster.ask(
        node,
        (store, _) ->
            new RangeDeletion(
                    store, store::scan, () -> true, node.requestThreads(), node.clock(), 7)
                .run(keyspace, range, node.clock().nanos() + nanos));
  }

  private static Command.Put put(String key, OptionalLong ttlMillis) {
    return new Command.Put(bytes(key), bytes(key), ttlMillis, Condition.ALWAYS, Optional.empty());
  }

  private String text(int lengthMin, int lengthMax) {
    var text = new StringBuilder();
    for (int left = random.nextInt(lengthMin, lengthMax + 1); left > 0; left--) {
      text.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return text.toString();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
