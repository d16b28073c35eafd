package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.shard.replica.Stage;
import java.util.List;

/**
 * Adds the stages on this node to the reply to a traced request. A reply that is certain to arrive
 * without them goes without them if the queue is full. Otherwise tracing turns a known outcome into
 * an unknown one.
 */
record ReplyWithStages(Reply reply, RequestTrace trace, Clock clock, long arrivedNanos)
    implements Reply {

  @Override
  public void send(byte[] payload) {
    if (isCertain(payload)) {
      reply.send(wrap(payload), payload);
    } else {
      reply.send(wrap(payload));
    }
  }

  @Override
  public void send(byte[] payload, byte[] shorter) {
    reply.send(wrap(payload), isCertain(payload) ? payload : shorter);
  }

  private static boolean isCertain(byte[] payload) {
    return payload.length <= CERTAIN_BYTES_MAX;
  }

  private byte[] wrap(byte[] payload) {
    List<Stage> stages = trace.stages().stream().map(each -> each.shifted(-arrivedNanos)).toList();
    return TraceCodec.encode(
        new TraceCodec.TracedReply(clock.nanos() - arrivedNanos, stages, payload));
  }
}
