package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.util.List;
import java.util.function.Consumer;

/** Sends {@link CutRequest}s to nodes, this one included, and waits for their replies. */
public final class CutRequestSender {

  /** One request to one node. */
  record Call(long node, CutRequest request) {}

  private final NodeContext context;
  private final PeerNetwork peers;
  private final DeadlineWatch deadlines;
  private final CutHandler here;

  public CutRequestSender(
      NodeContext context, PeerNetwork peers, DeadlineWatch deadlines, CutHandler here) {
    this.context = context;
    this.peers = peers;
    this.deadlines = deadlines;
    this.here = here;
  }

  /** Sends all requests at once. Returns a reply for each, in their order, by the timeout. */
  List<CutReply> send(List<Call> calls, long timeoutNanos) {
    long deadline = context.clock().nanos() + timeoutNanos;
    return deadlines.awaitAll(
        calls,
        deadline,
        (call, reply) -> send(call, deadline, reply),
        call -> failed(call, "doesn't answer"));
  }

  /** Sends a request to all nodes, and waits for their replies until the timeout. */
  void sendToAll(CutRequest request, long timeoutNanos) {
    send(
        context.map().state().stream()
            .flatMap(state -> state.nodes().stream())
            .map(node -> new Call(node.id(), request))
            .toList(),
        timeoutNanos);
  }

  private void send(Call call, long deadline, Consumer<CutReply> reply) {
    if (call.node() == context.self()) {
      here.answer(call.node(), call.request(), reply);
    } else if (peers.level(call.node()).isEmpty()) {
      reply.accept(failed(call, "isn't connected"));
    } else {
      deadlines.request(
          peers,
          call.node(),
          call.request().encode(),
          deadline,
          response ->
              reply.accept(
                  response instanceof PeerResponse.Replied(byte[] payload)
                      ? CutReply.decode(payload)
                      : failed(call, "doesn't answer")));
    }
  }

  private CutReply failed(Call call, String what) {
    String name =
        context
            .map()
            .state()
            .flatMap(state -> state.node(call.node()))
            .map(node -> node.label() + " at " + node.address())
            .orElse("node " + Long.toUnsignedString(call.node()));
    return new CutReply.Failed(name + " " + what);
  }
}
