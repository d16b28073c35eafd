package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.node.NodePlatform;
import dev.kvorum.kvnode.node.Termination;
import dev.kvorum.kvnode.peer.PeerEvents;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.hosting.LocalReplicas;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaScheduler;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeRegistration;
import dev.kvorum.kvnode.shard.route.ReadLimit;
import dev.kvorum.kvnode.sim.SimContext;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs a node on events instead of threads, and on a simulated disk, clock and network. */
final class SimPlatform implements NodePlatform {

  /** The parts that {@link SimProcess} provides. */
  interface Host extends ReplicaScheduler {

    BackgroundQueues background();

    PeerNetwork peers();

    Termination termination();

    void syncLog();
  }

  private final SimContext context;
  private final SimNode node;
  private final Host host;
  private final HeapBudget heap;
  private final SplittableRandom random;
  private final Executor requestThreads;
  private final Executor ownThreads;
  private Optional<PeerEvents> events = Optional.empty();
  private Optional<RequestHandler> requests = Optional.empty();
  private Optional<RequestHandler> joinRequests = Optional.empty();

  SimPlatform(SimContext context, SimNode node, Host host, SplittableRandom random) {
    this.context = context;
    this.node = node;
    this.host = host;
    this.random = random;
    heap = node.heap.start();
    context.scenario().journalChunks().ifPresent(node.heap::limitJournals);
    var threads = new SimRequestThreads(node, this::threadDelay);
    requestThreads = request -> threads.execute(() -> serve(request));
    ownThreads = new SimRequestThreads(node, node::shortly);
  }

  PeerEvents events() {
    return events.orElseThrow();
  }

  RequestHandler requests() {
    return requests.orElseThrow();
  }

  RequestHandler joinRequests() {
    return joinRequests.orElseThrow();
  }

  @Override
  public Clock clock() {
    return node.clock();
  }

  @Override
  public Disk disk() {
    return node.disk();
  }

  @Override
  public HeapBudget heap() {
    return heap;
  }

  @Override
  public BackgroundQueues background() {
    return host.background();
  }

  @Override
  public ReplicaScheduler scheduler() {
    return host;
  }

  @Override
  public Executor requestThreads() {
    return requestThreads;
  }

  /**
   * No limit, unless a test sets {@link SimNode#refusesReads}. After a read the process may pause,
   * before it checks that its permission still holds.
   */
  @Override
  public ReadLimit readLimit() {
    return new ReadLimit() {
      @Override
      public int processors() {
        return 1;
      }

      @Override
      public <T> Optional<T> read(Supplier<T> read, long timeoutNanos) {
        if (node.refusesReads) {
          return Optional.empty();
        }
        T result = read.get();
        node.carrier().preempt();
        return Optional.of(result);
      }
    };
  }

  @Override
  public long pausedNanos() {
    return node.clock().pausedNanos();
  }

  @Override
  public String name() {
    return "";
  }

  @Override
  public long compileNanos() {
    return 0;
  }

  @Override
  public void start(String name, Runnable work) {
    // Tests with a DirectedCluster register starts in meta themselves.
    if (!(work instanceof NodeRegistration && context.scenario().isDirected())) {
      ownThreads.execute(work);
    }
  }

  @Override
  public PeerNetwork connect(
      PeerEvents events, RequestHandler requests, RequestHandler joinRequests) {
    this.events = Optional.of(events);
    this.requests = Optional.of(requests);
    this.joinRequests = Optional.of(joinRequests);
    return host.peers();
  }

  @Override
  public LocalReplicas.Storage storage(ReplicaContext replicaContext, LocalShards local) {
    return new SimReplicaStorage(context, node, replicaContext, random, local);
  }

  @Override
  public void syncLog() {
    host.syncLog();
  }

  @Override
  public NodeCommand.NodeBooted boot() {
    return new NodeCommand.NodeBooted(
        node.id(),
        node.boots(),
        node.address().toString(),
        context.scenario().machine(node.ordinal()));
  }

  @Override
  public Termination termination() {
    return host.termination();
  }

  /** HTTP answers with 500 if a shard's only replica is damaged. */
  private static void serve(Runnable request) {
    try {
      request.run();
    } catch (RuntimeException e) {
      if (!((e instanceof EngineException ? e : e.getCause()) instanceof EngineException failed
          && failed.isDamage())) {
        throw e;
      }
    }
  }

  /**
   * How long a request's thread waits for a processor: rarely up to two seconds, but not in a
   * drill.
   */
  private long threadDelay() {
    boolean stalls =
        !context.scenario().isDirected() && context.hasRequests() && random.nextInt(80) == 0;
    return stalls ? random.nextLong(2_000 * MILLI) : node.shortly();
  }
}
