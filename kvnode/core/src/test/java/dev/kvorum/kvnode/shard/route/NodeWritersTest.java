package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A node without a replica of the shard is the writer of plain writes. */
class NodeWritersTest {
  private static final Outcome.OfWrite CREATED = new Outcome.Created(1);
  private static final Outcome.OfWrite FULL = new Outcome.IdempotencyTableFull();

  private final FakePeers peers = new FakePeers();
  private final ClusterMap map = new ClusterMap();
  private final List<Command> sent = new ArrayList<>();
  private final Router router =
      new Router(
          new NodeContext(999, map, new LocalShards(Clock.SYSTEM, () -> true), peers, Clock.SYSTEM),
          _ -> false,
          new DeadlineWatch(Clock.SYSTEM),
          new RetryStats(),
          Thread::startVirtualThread,
          1);

  NodeWritersTest() {
    TestGroup.learnAtFloor(map, TestGroup.record(3, 3, 1));
  }

  @Test
  void aRepeatIsTheSameRequestAndTheNextWriteALaterOne() {
    answer(_ -> sent.size() == 1 ? new Outcome.Unknown() : CREATED);

    assertEquals(CREATED, write(put("a")));
    assertEquals(CREATED, write(put("b")));
    assertEquals(request(0), request(1));
    assertEquals(new WriterRequest(request(0).writer(), request(0).sequence() + 1), request(2));
  }

  @Test
  void twoOpenWritesHaveTwoWriters() {
    answer(_ -> sent.size() == 1 ? write(put("b")) : CREATED);

    write(put("a"));
    assertNotEquals(request(0).writer(), request(1).writer());
  }

  @Test
  void aFullTableDoesNotRefuseAPlainWrite() {
    answer(command -> command.requestId().isPresent() ? FULL : CREATED);

    assertEquals(CREATED, write(put("a")));
  }

  @Test
  void aShardThatIsTooBusyForARecordTakesAPlainWrite() {
    answer(command -> command.isRepeatable() ? new Outcome.Busy(Limit.REPLICA_QUEUE) : CREATED);

    assertEquals(CREATED, write(put("a")));
  }

  @Test
  void aSlowLeaderHasAllOfTheTimeOfAPlainWrite() {
    peers.script =
        (_, request) -> {
          assertTrue(request.remainingMillis() > 30_000, request::toString);
          return new PeerResponse.Replied(ReplyCodec.encode(CREATED));
        };

    assertEquals(CREATED, write(put("a")));
  }

  @Test
  void aFullTableAfterALostAttemptLeavesTheOutcomeUnknown() {
    answer(_ -> sent.size() == 1 ? new Outcome.Unknown() : FULL);

    assertEquals(new Outcome.Unknown(), router.write("default", put("a"), inMillis(30)));
    assertTrue(sent.stream().allMatch(Command::isRepeatable));
  }

  @Test
  void onlyTheRefusedWritesOfAGroupGoAgainWithoutAWriter() {
    var replaced = new Outcome.Replaced(2);
    answer(
        _ ->
            new Outcome.GroupWritten(
                sent.size() == 1 ? List.of(FULL, CREATED) : List.of(replaced)));

    assertEquals(List.of(replaced, CREATED), writeGroup(put("a"), put("b")));
    assertEquals(1, ((WriteGroup) sent.getLast()).writes().size());
    assertFalse(sent.getLast().isRepeatable());
  }

  /** A writer's record can't tell two equal writes apart. */
  @Test
  void aGroupThatHasAKeyTwiceIsNotRepeated() {
    answer(_ -> new Outcome.Unknown());

    assertEquals(new Outcome.Unknown(), writeGroup(put("a"), put("a")).getLast());
    assertEquals(1, sent.size());
  }

  private void answer(Function<Command, Outcome.OfWrite> leader) {
    peers.script =
        (_, request) -> {
          sent.add(CommandCodec.decode(((ForwardedRequest.Write) request).command()));
          return new PeerResponse.Replied(ReplyCodec.encode(leader.apply(sent.getLast())));
        };
  }

  private WriterRequest request(int attempt) {
    return (WriterRequest) sent.get(attempt).requestId().orElseThrow();
  }

  private Outcome.OfWrite write(Command command) {
    return router.write("default", command, inMillis(60_000));
  }

  private List<Outcome.OfWrite> writeGroup(Command.Write... writes) {
    return router.writeGroup("default", new WriteGroup(List.of(writes)), inMillis(60_000));
  }

  private static long inMillis(long millis) {
    return System.nanoTime() + millis * 1_000_000;
  }

  private static Command.Write put(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    return new Command.Put(bytes, bytes, Condition.ALWAYS, Optional.empty());
  }
}
