package dev.kvorum.kvnode.overview;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.shard.replica.NodeLiveness;
import dev.kvorum.kvnode.shard.replica.event.RecentEvents;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The {@link OverviewSource} of a running node. */
public record NodeOverviewSource(
    Deployment deployment,
    NodeContext context,
    DeadlineWatch deadlines,
    OverviewHandler handler,
    NodeLiveness liveness,
    RecentEvents events,
    Supplier<TimeStatus> timeStatus,
    Supplier<List<RefusedCopy>> copies,
    long diskLowBytes)
    implements OverviewSource {

  @Override
  public TimeStatus time() {
    return timeStatus.get();
  }

  @Override
  public List<RefusedCopy> refusedCopies() {
    return copies.get();
  }

  @Override
  public Clock clock() {
    return context.clock();
  }

  @Override
  public Map<Long, Long> silentSinceNanos() {
    return liveness.silentSinceNanos();
  }

  @Override
  public void answerWith(Function<OverviewRequest, byte[]> replies) {
    handler.answerWith(replies);
  }

  @Override
  public CompletableFuture<Optional<byte[]>> ask(
      long node, OverviewRequest request, long deadlineNanos) {
    var answer = new CompletableFuture<PeerResponse>();
    deadlines.request(context.peers(), node, request.encode(), deadlineNanos, answer::complete);
    return answer.thenApply(
        response ->
            response instanceof PeerResponse.Replied(byte[] payload) && payload.length > 0
                ? Optional.of(payload)
                : Optional.empty());
  }
}
