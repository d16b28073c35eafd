package dev.kvorum.kvnode.overview;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.shard.replica.event.RecentEvents;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What the overview needs of a node's core. No method blocks. */
public interface OverviewSource {

  Deployment deployment();

  Clock clock();

  RecentEvents events();

  TimeStatus time();

  /** The copies of other nodes' disks that this node has refused lately. */
  List<RefusedCopy> refusedCopies();

  /** The free space below which this node refuses puts. */
  long diskLowBytes();

  /** When each silent node was last heard; without those that never were. */
  Map<Long, Long> silentSinceNanos();

  /** Sets the function that makes this node's replies. It may block. */
  void answerWith(Function<OverviewRequest, byte[]> replies);

  /**
   * Asks another node. The result is empty if no reply has come by the deadline. It completes on a
   * thread that must not block.
   */
  CompletableFuture<Optional<byte[]>> ask(long node, OverviewRequest request, long deadlineNanos);
}
