package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.shard.replica.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Collects the stages of one request for a key. It is bound to the thread of a traced request, so
 * other requests pay for one look at {@link #current}. It only records: no outcome depends on it.
 * Thread-safe, as a replica adds the stages of a write.
 */
public final class RequestTrace {

  /** Of one attempt; further ones are left out. */
  static final int STAGES_MAX = 32;

  private static final ScopedValue<RequestTrace> CURRENT = ScopedValue.newInstance();

  private final Clock clock;

  /** Of the last attempt. */
  private final List<Stage> stages = new ArrayList<>();

  /** Of the shards before the last one, in a transaction. */
  private final List<Stage> phases = new ArrayList<>();

  private Optional<RouteTrace> route = Optional.empty();

  public RequestTrace(Clock clock) {
    this.clock = clock;
  }

  /** The trace of the calling thread's request, if that is traced. */
  public static Optional<RequestTrace> current() {
    return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
  }

  /** Traces what the calling thread asks of a {@link KeyValueStore} during a call. */
  public <T> T call(Supplier<T> request) {
    return ScopedValue.where(CURRENT, this).call(request::get);
  }

  public void run(Runnable request) {
    ScopedValue.where(CURRENT, this).run(request);
  }

  /** The route with its earlier attempts, and then the stages of the last attempt. */
  public synchronized List<Stage> stages() {
    List<Stage> all = new ArrayList<>(phases);
    route.ifPresent(known -> all.addAll(known.stages(clock.nanos())));
    all.addAll(stages);
    return all;
  }

  /** Adds a stage that ends now. */
  public void add(Stage.Kind kind, long startNanos, String detail) {
    add(List.of(new Stage(kind, startNanos, clock.nanos(), detail)));
  }

  /** Adds a stage that ends now, in place of all that was routed during it. */
  public synchronized void addPhase(Stage.Kind kind, long startNanos, String detail) {
    if (phases.size() < STAGES_MAX) {
      phases.add(new Stage(kind, startNanos, clock.nanos(), detail));
    }
    route = Optional.empty();
    stages.clear();
  }

  synchronized void add(List<Stage> more) {
    more.stream().limit(STAGES_MAX - stages.size()).forEach(stages::add);
  }

  /** Names the result of the current attempt more exactly than {@link RequestRetry} can. */
  public synchronized void result(String word) {
    route.ifPresent(known -> known.result(word));
  }

  /** The current attempt goes to the replica on a node. */
  synchronized void asks(long node) {
    route.ifPresent(known -> known.asks(node));
  }

  /** The current attempt goes to the replica here. */
  synchronized void asksHere() {
    route.ifPresent(known -> known.asks(known.node().self()));
  }

  /** The node that routes the request; empty on one that serves a forwarded request. */
  synchronized Optional<NodeContext> router() {
    return route.map(RouteTrace::node);
  }

  /** The route begins, unless the request has been in the store before. */
  synchronized void beginRoute(NodeContext node) {
    route = route.or(() -> Optional.of(new RouteTrace(node, clock.nanos())));
  }

  synchronized void beginAttempt(long shard) {
    stages.clear();
    route.orElseThrow().beginAttempt(shard, clock.nanos());
  }
}
