package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.route.KeyWait;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends requests that wait for their keys, each to any running node. */
public record WaitSender(SimContext context, List<SimNode> nodes, SplittableRandom random) {

  /** Thrown where a client has gone. */
  public static final class Gone extends RuntimeException {}

  /** A request at a node. */
  public static final class Sent {
    private final SimNode node;
    private final long startedAt;
    private boolean hasEnded;
    private boolean isGone;
    private Thread thread;

    private Sent(SimNode node) {
      this.node = node;
      startedAt = node.startedAt();
    }

    /** Whether the request still waits, in the process that has got it. */
    public boolean isOpen() {
      return !hasEnded && node.runs() && node.startedAt() == startedAt;
    }

    /** The client closes its connection. */
    public void leave() {
      isGone = true;
      if (isOpen()) {
        node.after(0, () -> LockSupport.unpark(thread));
      }
    }

    private void await(Consumer<BooleanSupplier> wait) {
      thread = Thread.currentThread();
      wait.accept(() -> isGone);
      if (isGone) {
        throw new Gone();
      }
    }

    @Override
    public String toString() {
      return "a waiter at node " + node.ordinal();
    }
  }

  /**
   * Empty if no node runs.
   *
   * @param end isn't called if the node dies, or the client has gone
   */
  <T> Optional<Sent> send(long waitNanos, Function<KeyWait, T> request, Consumer<T> end) {
    List<SimNode> running = SimNode.thoseUp(nodes);
    return running.isEmpty()
        ? Optional.empty()
        : Optional.of(send(running.get(random.nextInt(running.size())), waitNanos, request, end));
  }

  public static <T> Sent send(
      SimNode node, long waitNanos, Function<KeyWait, T> request, Consumer<T> end) {
    var sent = new Sent(node);
    node.serve(
        store -> {
          var wait =
              new KeyWait(
                  store,
                  node.clock(),
                  ClusterState.DEFAULT_KEYSPACE,
                  node.clock().nanos() + waitNanos,
                  SimClient.DEADLINE_NANOS,
                  sent::await);
          try {
            T outcome = request.apply(wait);
            node.after(node.shortly(), () -> end.accept(outcome));
          } catch (Gone expected) {
            // nobody is there to get an answer
          } finally {
            sent.hasEnded = true;
          }
        });
    return sent;
  }
}
