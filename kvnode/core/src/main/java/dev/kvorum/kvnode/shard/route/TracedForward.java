package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.replica.Stage;
import java.util.List;
import java.util.Optional;

/**
 * A traced request to another node. It adds the forward and that node's stages to the trace. The
 * clocks of two nodes are unrelated, so those stages are centred in the round trip.
 *
 * @param here the node that sends
 * @param to the id of the other one
 * @param sent when the request has left
 */
record TracedForward(RequestTrace trace, NodeContext here, long to, long sent) {

  /** Empty unless this node routes a traced request. */
  static Optional<TracedForward> begin(Optional<RequestTrace> trace, long to) {
    Optional<NodeContext> here = trace.flatMap(RequestTrace::router);
    if (here.isEmpty()) {
      return Optional.empty();
    }
    trace.orElseThrow().asks(to);
    return Optional.of(
        new TracedForward(trace.orElseThrow(), here.get(), to, here.get().clock().nanos()));
  }

  /** Returns the response that the plain request would have got. */
  PeerResponse end(PeerResponse response) {
    return switch (response) {
      case PeerResponse.Replied(byte[] reply) when TraceCodec.isTracedReply(reply) -> unwrap(reply);
      case PeerResponse.Replied(byte[] reply) -> withoutStages(reply);
      case PeerResponse.Busy _ -> failed(response, "busy");
      case PeerResponse.NotTaken _ -> failed(response, "unreachable");
      case PeerResponse.Lost _ -> failed(response, "no-answer");
    };
  }

  private PeerResponse unwrap(byte[] bytes) {
    TraceCodec.TracedReply reply;
    try {
      reply = TraceCodec.reply(bytes);
    } catch (IllegalArgumentException e) {
      return TraceCodec.plainOf(bytes)
          .map(plain -> withoutStages(plain))
          .orElseGet(() -> failed(new PeerResponse.Lost(e.toString()), "unreadable"));
    }
    long now = here.clock().nanos();
    long remote = Math.clamp(reply.nanos(), 0, now - sent); // the other clock may run faster
    long arrival = sent + (now - sent - remote) / 2;
    trace.add(List.of(new Stage(Stage.Kind.FORWARD, sent, now, remote, node())));
    trace.add(reply.stages().stream().map(stage -> stage.shifted(arrival)).toList());
    return new PeerResponse.Replied(reply.plain());
  }

  private PeerResponse withoutStages(byte[] reply) {
    trace.add(Stage.Kind.FORWARD, sent, node() + " includes=remote");
    return new PeerResponse.Replied(reply);
  }

  private PeerResponse failed(PeerResponse response, String result) {
    trace.add(Stage.Kind.FORWARD, sent, node() + " result=" + result);
    trace.result(result);
    return response;
  }

  private String node() {
    return "node=" + here.map().ordinalOf(to);
  }
}
