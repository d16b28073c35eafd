package dev.kvorum.kvnode.sim.returns;

import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.LifetimeChecker;
import dev.kvorum.kvnode.sim.checkers.RunChecker;
import dev.kvorum.kvnode.sim.clients.LeaderlessClients;
import dev.kvorum.kvnode.sim.clients.LifetimeClient;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.clients.WriterClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The clients of a {@link ReturnedRun}. The usual ones are busy only around departures and
 * comebacks. Each such period has new clients and writers, so the shards forget the former ones.
 */
final class Traffic {

  private static final int WRITERS = 3;
  private static final int DIRECTED_REQUESTS = 3;

  private final ReturnCluster cluster;
  private final SimContext context;
  private final SplittableRandom random;
  private final Recorder recorder;
  private final List<SimClient> clients = new ArrayList<>();
  private final List<WriterClient> writers = new ArrayList<>();
  private final LeaderlessClients leaderless;
  private final LifetimeChecker lifetimes;
  private final LifetimeClient locks;

  /** The nodes whose answers the checkers can judge. Writers use all nodes. */
  private final List<SimNode> judged;

  private int clientNumber;
  private boolean hasLostDisk;

  Traffic(ReturnCluster cluster) {
    this.cluster = cluster;
    context = cluster.context;
    random = context.scenario().random("traffic");
    recorder = new Recorder(context::now);
    judged = new ArrayList<>(cluster.nodes);
    leaderless = new LeaderlessClients(context, judged, random.split());
    lifetimes = new LifetimeChecker(context);
    KnownLimit.LIFE_PROLONGED.excuse(context);
    lifetimes.allowOverdueKeys();
    locks = new LifetimeClient(context, judged, lifetimes);
    for (int i = 0; i < WRITERS; i++) {
      writers.add(new WriterClient(i, context, cluster.nodes, random.split()));
    }
  }

  /** Creates the leaderless keyspace. */
  void setUp() {
    leaderless.createLater();
    cluster.await(
        "the leaderless keyspace is created",
        () -> cluster.map().keyspace(LeaderlessClients.NAME).isPresent());
  }

  void begin() {
    beginWithRaft();
    leaderless.addClient();
    leaderless.addClient();
  }

  /** Leaves the leaderless keyspace alone. */
  void beginWithRaft() {
    for (int i = 0; i < context.scenario().clients(); i++) {
      clients.add(newClient());
    }
    clients.forEach(SimClient::begin);
    writers.forEach(WriterClient::beginAsNewWriter);
    if (!judged.isEmpty()) {
      locks.readAll();
      takeLocks();
    }
  }

  /** Requests that are under way go on, with their repeats. */
  void stop() {
    clients.forEach(SimClient::stop);
    clients.clear();
    writers.forEach(WriterClient::stop);
    leaderless.stop();
  }

  /** Sends writes with idempotency keys to a node. Without an answer they go to any node again. */
  void writeAt(SimNode node) {
    for (int i = 0; i < DIRECTED_REQUESTS; i++) {
      newClient().writeOnceAt(node);
    }
  }

  void readAt(SimNode node) {
    for (int i = 0; i < DIRECTED_REQUESTS; i++) {
      newClient().readOnceAt(node);
    }
  }

  private void takeLocks() {
    for (int i = 0; i < DIRECTED_REQUESTS; i++) {
      locks.write();
    }
  }

  private SimClient newClient() {
    return new SimClient(++clientNumber, context, judged, recorder, random.split());
  }

  /** Only writers and directed requests use this node, until {@link #checkHealed}. */
  void avoid(SimNode node, KnownLimit because) {
    because.excuse(context);
    judged.remove(node);
  }

  void diskIsLost() {
    hasLostDisk = true;
  }

  /** Checks that no key with a TTL has lost a part of its life. */
  void checkHealed() {
    judged.clear();
    judged.addAll(cluster.nodes);
    cluster.await("each key with a TTL is read", locks.checkAll()::isEmpty);
  }

  /** Checks all answers of the run, and what the cluster has at its end. */
  void checkHistory() {
    context.heldRequests().awaitEnd();
    new RunChecker(context, cluster.nodes).of(recorder);
    if (hasLostDisk) {
      KnownLimit.WRITE_TO_ONE_LOST_DISK.excuse(context);
    }
    leaderless.check(!hasLostDisk);
  }
}
