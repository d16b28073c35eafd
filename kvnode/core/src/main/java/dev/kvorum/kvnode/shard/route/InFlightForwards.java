package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the requests of other nodes that this node is serving, so that it can finish them before
 * it shuts down. Otherwise:
 *
 * <ol>
 *   <li>A client's write is forwarded here, and committed.
 *   <li>The node transfers its leaderships, and closes its connections before the answer has left.
 *   <li>The other node can't know how the write ended, and its client gets an unknown outcome.
 * </ol>
 *
 * <p>Any thread.
 */
public final class InFlightForwards {

  private final Clock clock;
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile long lastNanos;

  public InFlightForwards(Clock clock) {

    this.clock = clock;
    this.lastNanos = clock.nanos();
  }

  /** Whether all requests are answered, and the last answer left at least this long ago. */
  public boolean areIdleFor(long nanos) {
    return inFlight.get() == 0 && clock.nanos() - lastNanos >= nanos;
  }

  public RequestHandler counting(RequestHandler handler) {
    return (node, payload, reply) -> handle(handler, node, payload, reply);
  }

  private void handle(RequestHandler handler, long node, byte[] payload, Reply reply) {
    if (RequestCodec.mayWait(payload)) { // such a request is lost without harm
      handler.handle(node, payload, reply);
      return;
    }
    inFlight.incrementAndGet();
    var counted = new CountedReply(reply);
    try {
      handler.handle(node, payload, counted);
    } catch (RuntimeException e) {
      counted.end();
      throw e;
    }
  }

  private final class CountedReply implements Reply {

    private final Reply reply;
    private final AtomicBoolean ended = new AtomicBoolean();

    CountedReply(Reply reply) {
      this.reply = reply;
    }

    @Override
    public void send(byte[] payload) {
      reply.send(payload);
      end();
    }

    @Override
    public void send(byte[] payload, byte[] shorter) {
      reply.send(payload, shorter);
      end();
    }

    void end() {
      if (ended.compareAndSet(false, true)) {
        lastNanos = clock.nanos();
        inFlight.decrementAndGet();
      }
    }
  }
}
