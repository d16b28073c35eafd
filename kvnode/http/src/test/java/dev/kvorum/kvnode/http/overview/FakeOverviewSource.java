package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.overview.OverviewRequest;
import dev.kvorum.kvnode.overview.OverviewSource;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.shard.replica.event.RecentEvents;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** Other nodes that reply as a test says; all others are silent. */
public final class FakeOverviewSource implements OverviewSource {

  public final FakeClock clock = new FakeClock();
  public final RecentEvents events = new RecentEvents();
  public final Map<Long, Long> silentSinceNanos = new ConcurrentHashMap<>();
  public final Map<Long, Function<OverviewRequest, byte[]>> nodes = new ConcurrentHashMap<>();

  /** The nodes that were asked, in order, and each one's deadline. */
  public final List<Map.Entry<Long, Long>> asked = new CopyOnWriteArrayList<>();

  /** The reply of a silent node is missed when this completes. */
  public volatile CompletableFuture<Optional<byte[]>> silence =
      CompletableFuture.completedFuture(Optional.empty());

  public volatile TimeStatus.OwnDate date =
      new TimeStatus.OwnDate(clock.wallMillis(), 0, false, false);
  public final List<TimeStatus.ShardOutage> outages = new CopyOnWriteArrayList<>();
  public final List<TimeStatus.CountedOutage> counted = new CopyOnWriteArrayList<>();

  /** What this node replies to others. */
  public volatile Function<OverviewRequest, byte[]> own;

  @Override
  public Deployment deployment() {
    return new Deployment.Kubernetes("shop", "kv");
  }

  @Override
  public TimeStatus time() {
    return new TimeStatus(date, List.copyOf(outages), List.copyOf(counted));
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public RecentEvents events() {
    return events;
  }

  @Override
  public List<RefusedCopy> refusedCopies() {
    return List.of();
  }

  @Override
  public long diskLowBytes() {
    return 256 << 20;
  }

  @Override
  public Map<Long, Long> silentSinceNanos() {
    return silentSinceNanos;
  }

  @Override
  public void answerWith(Function<OverviewRequest, byte[]> replies) {
    own = replies;
  }

  @Override
  public CompletableFuture<Optional<byte[]>> ask(
      long node, OverviewRequest request, long deadlineNanos) {
    asked.add(Map.entry(node, deadlineNanos));
    return nodes.containsKey(node)
        ? CompletableFuture.completedFuture(Optional.of(nodes.get(node).apply(request)))
        : silence;
  }
}
