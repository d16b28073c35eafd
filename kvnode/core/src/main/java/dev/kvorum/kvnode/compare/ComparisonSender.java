package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Sends {@link ComparisonRequest}s to nodes, this one included, and waits for their replies. */
public final class ComparisonSender {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  record Call(long node, ComparisonRequest request) {}

  private final NodeContext context;
  private final DeadlineWatch deadlines;
  private final ComparisonHandler here;

  public ComparisonSender(NodeContext context, DeadlineWatch deadlines, ComparisonHandler here) {
    this.context = context;
    this.deadlines = deadlines;
    this.here = here;
  }

  /**
   * Sends all requests at once, and returns their replies in the same order.
   *
   * @throws ComparisonFailedException if one is missing. It isn't asked for again: the read may
   *     have ended the node's process
   */
  List<ComparisonReply> send(List<Call> calls) {
    long deadline = context.clock().nanos() + TIMEOUT_NANOS;
    List<Optional<ComparisonReply>> replies =
        deadlines.awaitAll(
            calls, deadline, (call, reply) -> send(call, deadline, reply), _ -> Optional.empty());
    return IntStream.range(0, calls.size())
        .mapToObj(i -> replies.get(i).orElseGet(() -> silent(calls.get(i))))
        .toList();
  }

  private ComparisonReply silent(Call call) {
    throw new ComparisonFailedException(label(call.node()) + " doesn't answer");
  }

  String label(long node) {
    return context
        .map()
        .state()
        .flatMap(state -> state.node(node))
        .map(NodeInfo::label)
        .orElse("a removed node");
  }

  private void send(Call call, long deadline, Consumer<Optional<ComparisonReply>> reply) {
    if (call.node() == context.self()) {
      here.answer(call.request(), answer -> reply.accept(Optional.of(answer)));
    } else {
      deadlines.request(
          context.peers(),
          call.node(),
          call.request().encode(),
          deadline,
          response -> reply.accept(replyIn(response)));
    }
  }

  private static Optional<ComparisonReply> replyIn(PeerResponse response) {
    return switch (response) {
      case PeerResponse.Replied(byte[] payload) -> Optional.of(ComparisonReply.decode(payload));
      case PeerResponse.Busy _ -> Optional.of(new ComparisonReply.NotYet());
      case PeerResponse.NotTaken _, PeerResponse.Lost _ -> Optional.empty();
    };
  }
}
