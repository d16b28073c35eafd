package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.LongFunction;

/**
 * Queues requests to join, from the connections on which they arrive until the replica thread has
 * time for them. A node outside the cluster may send these, or ask for this node's bootstrap
 * status, and nothing else.
 */
public final class JoinQueue implements RequestHandler {

  /** A node that finds no room asks again within a second or two. */
  private static final int WAITING_MAX = 64;

  private final BlockingQueue<Waiting> waiting = new ArrayBlockingQueue<>(WAITING_MAX);

  /** Empty until this node knows its status. */
  private volatile LongFunction<byte[]> bootstrapStatus = _ -> new byte[0];

  /**
   * A {@link ClusterRequest.Join} or {@link ClusterRequest.ForwardedJoin}, and where its answer
   * goes.
   */
  record Waiting(ClusterRequest request, Reply reply) {}

  /** The encoded request of a node that wants to form a cluster. */
  public static byte[] bootstrapStatusRequest() {
    return new ClusterRequest.GetBootstrapStatus().encode();
  }

  /**
   * @param status the encoded answer to a node that wants to form a cluster, by its id
   */
  public void setBootstrapStatus(LongFunction<byte[]> status) {
    bootstrapStatus = status;
  }

  /** Takes a request from a one-shot connection, whose sender may be anybody. */
  @Override
  public void handle(long node, byte[] payload, Reply reply) {
    ClusterRequest request = ClusterRequest.decode(payload);
    if (request instanceof ClusterRequest.Join asked && asked.newcomer().node() == node) {
      add(asked, reply);
    } else if (request instanceof ClusterRequest.GetBootstrapStatus) {
      answerBootstrap(node, reply);
    } else {
      throw new IllegalArgumentException(
          "a one-shot request may only ask to join, or for the bootstrap status");
    }
  }

  void answerBootstrap(long node, Reply reply) {
    reply.send(bootstrapStatus.apply(node));
  }

  void add(ClusterRequest clusterRequest, Reply reply) {
    if (!waiting.offer(new Waiting(clusterRequest, reply))) {
      reply.send(new JoinResponse.Refused("too many nodes ask at once").encode());
    }
  }

  Optional<Waiting> next() {
    return Optional.ofNullable(waiting.poll());
  }
}
