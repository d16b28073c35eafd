package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.clock.FakeClock.MILLI;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.Stage;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TracedForwardTest {

  private static final byte[] READ =
      RequestCodec.encode(
          new ForwardedRequest.Read(1, 5_000, Consistency.LINEARIZABLE, bytes("k")));
  private static final byte[] MISSING =
      ReplyCodec.encode(new Outcome.Missing(OptionalLong.empty()));

  @AutoClose private TestGroup group;
  private ForwardHandler handler;
  private RequestTrace trace;
  private NodeContext here;

  @BeforeEach
  void open(@TempDir Path folder) {
    group = new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
    var local = new LocalShards(group.clock, () -> true);
    local.add(group.shard, group.leader().replica);
    group.until(group.leader().replica::isOnlyMemberWithAllApplied);
    group.leader().engine.afterGet = () -> group.clock.passMillis(7);
    handler = new ForwardHandler(local, group.map, Set.of(), _ -> true, group.clock, Runnable::run);
    trace = new RequestTrace(group.clock);
    here = new NodeContext(999, group.map, local, new FakePeers(), group.clock);
  }

  @Test
  void theNetworkShowsInTheForwardAndTheOtherEngineInTheMiddleOfIt() {
    long sent = group.clock.nanos();

    PeerResponse response = send(READ, this::overSlowNetwork);

    assertArrayEquals(MISSING, ((PeerResponse.Replied) response).payload());
    assertEquals(
        List.of(
            new Stage(Stage.Kind.FORWARD, sent, sent + 47 * MILLI, 7 * MILLI, "node=0"),
            new Stage(
                Stage.Kind.READ_INDEX, sent + 20 * MILLI, sent + 20 * MILLI, "proof=none leader=0"),
            new Stage(Stage.Kind.ENGINE, sent + 20 * MILLI, sent + 27 * MILLI, "")),
        trace.stages());
  }

  @Test
  void aStageOfALaterVersionDoesNotCostTheReply() {
    var unknown = new Stage(Stage.Kind.ENGINE, 0, 1, "not/known");
    byte[] reply = TraceCodec.encode(new TraceCodec.TracedReply(1, List.of(unknown), MISSING));
    PeerResponse response = send(READ, _ -> new PeerResponse.Replied(reply));
    assertArrayEquals(MISSING, ((PeerResponse.Replied) response).payload());
    assertEquals("node=0 includes=remote", trace.stages().getFirst().detail());
  }

  @Test
  void aReplyThatCannotBeReadIsLost() {
    Function<byte[], PeerResponse> cutOff = _ -> new PeerResponse.Replied(new byte[] {1, 75, 0});

    assertInstanceOf(PeerResponse.Lost.class, send(READ, cutOff));
  }

  /** Otherwise a write whose plain reply would arrive has an unknown outcome. */
  @Test
  void aFullQueueGetsTheReplyWithoutItsStages() {
    List<byte[]> sent = new ArrayList<>();
    Reply full =
        new Reply() {
          @Override
          public void send(byte[] payload) {}

          @Override
          public void send(byte[] payload, byte[] shorter) {
            sent.add(shorter);
          }
        };
    var reply = new ReplyWithStages(full, trace, group.clock, group.clock.nanos());
    byte[] longest = new byte[Reply.CERTAIN_BYTES_MAX];

    reply.send(longest);
    reply.send(longest, MISSING);
    reply.send(new byte[longest.length + 1], MISSING);

    assertEquals(List.of(longest, longest, MISSING), sent);
  }

  /** The request takes 30 ms, and its reply 10. */
  private PeerResponse overSlowNetwork(byte[] request) {
    List<byte[]> replies = new ArrayList<>();
    group.clock.passMillis(30);
    handler.handle(999, request, replies::add);
    group.clock.passMillis(10);
    return new PeerResponse.Replied(replies.getFirst());
  }

  private PeerResponse send(byte[] request, Function<byte[], PeerResponse> exchange) {
    var forward = new TracedForward(trace, here, group.leader().node, group.clock.nanos());
    return forward.end(exchange.apply(TraceCodec.wrap(request)));
  }
}
