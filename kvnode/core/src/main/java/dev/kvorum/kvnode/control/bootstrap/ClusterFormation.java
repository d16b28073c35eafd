package dev.kvorum.kvnode.control.bootstrap;

import dev.kvorum.kvnode.control.JoinClient;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Brings a node with an empty disk into the cluster of the addresses that it was given: it asks at
 * all of them, in rounds, until it has formed the cluster, got its record, or joined it.
 */
public final class ClusterFormation implements Runnable {

  private static final System.Logger LOG = System.getLogger(ClusterFormation.class.getName());
  private static final long EVERY_MILLIS = 500;

  private final long self;
  private final Optional<BootstrapPlan> plan;
  private final BootstrapResponder responder;
  private final Function<List<PeerAddress>, Map<PeerAddress, BootstrapPeer>> askAll;
  private final NodeHooks nodeHooks;

  /**
   * Whether it has entered a cluster or was stopped: it enters one at most, whichever way is the
   * first.
   */
  private boolean settled;

  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile Optional<Newcomer> newcomer = Optional.empty();
  private volatile Optional<PeerAddress> ownAddress = Optional.empty();
  private volatile String reason = "looks for the others";

  /**
   * Provided by the rest of the node: clients that join an existing cluster, a consumer that is
   * called once with the state of the cluster that this node has entered, and only hands it over,
   * and the host on which this node listens, for messages.
   */
  public record NodeHooks(
      BiFunction<UUID, Consumer<ClusterState>, JoinClient> newJoinClient,
      Consumer<ClusterState> onEntered,
      String host) {}

  private record Newcomer(UUID cluster, JoinClient joining) {}

  public ClusterFormation(
      long self,
      Optional<BootstrapPlan> plan,
      BootstrapResponder responder,
      Function<List<PeerAddress>, Map<PeerAddress, BootstrapPeer>> askAll,
      NodeHooks nodeHooks) {
    this.self = self;
    this.plan = plan;
    this.responder = responder;
    this.askAll = askAll;
    this.nodeHooks = nodeHooks;
  }

  /** Whether there is a cluster for it, or one to be formed. */
  public boolean hasWork() {
    return plan.isPresent() || isNamed();
  }

  /** Ends when the node belongs to a cluster. A record that can't be written ends the process. */
  @Override
  public void run() {
    try {
      resume();
      while (!isSettled() && plan.isPresent()) {
        round(plan.get());
        ended.await(EVERY_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new UncheckedIOException("the record of the new cluster can't be written", e);
    }
  }

  /** Nothing is written after this has returned, though a round of questions may still go on. */
  public synchronized void stop() {
    settled = true;
    ended.countDown();
  }

  private synchronized boolean isSettled() {
    return settled;
  }

  /** On the replica thread, at every tick. */
  public void tick(long now) {
    newcomer.ifPresent(asking -> asking.joining().tick(now));
  }

  /** The reason why it still waits, for people. Any thread. */
  public String detail() {
    return newcomer.map(asking -> asking.joining().detail()).orElse(reason);
  }

  /** The address in the list at which this node has found itself. */
  public Optional<PeerAddress> ownAddress() {
    return ownAddress;
  }

  /** Goes on after a crash between the record, which others may have by now, and the membership. */
  synchronized void resume() {
    if (isNamed() && !settled) {
      settled = true;
      enter(responder.record().orElseThrow());
    }
  }

  private boolean isNamed() {
    return responder.record().filter(formed -> formed.names(self)).isPresent();
  }

  void round(BootstrapPlan told) throws IOException {
    boolean led = leads();
    Map<PeerAddress, BootstrapPeer> seen = askAll.apply(told.nodes());
    responder.follow(nodeAt(seen.get(told.first())));
    seen.forEach(
        (address, bootstrapPeer) -> {
          if (nodeAt(bootstrapPeer).equals(OptionalLong.of(self))) {
            ownAddress = Optional.of(address);
          }
        });
    BootstrapDecision bootstrapDecision =
        new BootstrapRules(self, nodeHooks.host(), told).decide(seen, led, UUID.randomUUID());
    switch (bootstrapDecision) {
      case BootstrapDecision.Wait(String what) -> await(what);
      case BootstrapDecision.Form(BootstrapRecord record) -> keepAndEnter(record);
      case BootstrapDecision.Adopt(BootstrapRecord record) -> keepAndEnter(record);
      case BootstrapDecision.Join(UUID cluster) -> join(cluster);
    }
  }

  private boolean leads() {
    return responder.first().equals(OptionalLong.of(self));
  }

  private static OptionalLong nodeAt(@Nullable BootstrapPeer bootstrapPeer) {
    return bootstrapPeer instanceof BootstrapPeer.Answered(BootstrapStatus status)
        ? OptionalLong.of(status.node())
        : OptionalLong.empty();
  }

  /** Logs a reason once, however long it lasts. */
  private void await(String what) {
    newcomer = Optional.empty();
    if (!what.equals(reason)) {
      LOG.log(System.Logger.Level.INFO, "no cluster yet: " + what);
    }
    reason = what;
  }

  private synchronized void keepAndEnter(BootstrapRecord record) throws IOException {
    if (!settled) {
      settled = true;
      newcomer = Optional.empty();
      responder.keep(record);
      enter(record);
    }
  }

  private void enter(BootstrapRecord record) {
    reason = "it forms cluster " + record.clusterId();
    LOG.log(System.Logger.Level.INFO, "forms cluster {0}", record.clusterId().toString());
    nodeHooks.onEntered().accept(ClusterMap.initialState(record));
  }

  private void join(UUID cluster) {
    if (newcomer.filter(asking -> asking.cluster().equals(cluster)).isEmpty()) {
      LOG.log(
          System.Logger.Level.INFO,
          "cluster {0} was formed without this node: asks to join",
          cluster.toString());
      newcomer =
          Optional.of(
              new Newcomer(cluster, nodeHooks.newJoinClient().apply(cluster, this::onJoined)));
    }
  }

  private synchronized void onJoined(ClusterState state) {
    if (!settled) {
      settled = true;
      nodeHooks.onEntered().accept(state);
    }
  }
}
