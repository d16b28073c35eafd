package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerCounters;
import dev.kvorum.kvnode.peer.PeerEvents;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerRefusal.Reason;
import dev.kvorum.kvnode.peer.PeerSettings;
import dev.kvorum.kvnode.peer.RunningTimes;
import dev.kvorum.kvnode.peer.SuspensionStore;
import dev.kvorum.kvnode.tls.LiveTls;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/**
 * The state that all connections of this node share: its identity, which nodes it admits, and the
 * boots and running times that it has seen of others.
 *
 * <p>Anybody who reaches its port can send anything. So boots and removals that another node
 * reports count only on a connection that this node has dialed, to an address that it knows from
 * meta, its configuration or Kubernetes.
 */
final class LocalNode {

  private final PeerSettings settings;
  private final PeerEvents events;
  private final PeerCounters counters = new PeerCounters();
  private final Map<Long, Long> boots = new ConcurrentHashMap<>();
  private final RunningTimes runningTimes = new RunningTimes();
  private final long runId = ThreadLocalRandom.current().nextLong();
  private final DiskCopies copies;
  private final RefusedLevels refusedLevels;
  private final ClusterMembership clusterMembership;
  private final Runnable suspended;

  private volatile PeerIdentity peerIdentity;
  private volatile List<Long> removed = List.of();
  private volatile int requiredLevel = FeatureLevel.OLDEST;
  private volatile Optional<PeerAddress> listening = Optional.empty();

  /** The boot that others see: that of the refusal while a stored suspension lasts. */
  private volatile long shownBoot;

  /**
   * @param suspended runs when another node has refused this one for good, on that connection's
   *     thread
   * @param nanos a monotonic clock
   */
  LocalNode(PeerSettings settings, PeerEvents events, Runnable suspended, LongSupplier nanos) {
    this.copies = new DiskCopies(nanos);
    this.refusedLevels = new RefusedLevels(nanos);
    this.settings = settings;
    this.events = events;
    this.suspended = suspended;
    this.peerIdentity = settings.identity();
    this.shownBoot = peerIdentity.boot();
    this.clusterMembership = new ClusterMembership(peerIdentity.node());
  }

  PeerIdentity identity() {
    return peerIdentity;
  }

  void join(UUID cluster) {
    peerIdentity = peerIdentity.in(cluster);
  }

  void listensOn(int port) {
    listening = Optional.of(new PeerAddress(settings.advertised(), port));
  }

  /** Whether this node may open lanes: it belongs to a cluster and is not suspended. */
  boolean mayDial() {
    return peerIdentity.cluster().isPresent() && !clusterMembership.isSuspended();
  }

  ClusterMembership membership() {
    return clusterMembership;
  }

  Hello hello(Hello.Purpose purpose, long expected) {
    var shown = new PeerIdentity(peerIdentity.node(), peerIdentity.cluster(), shownBoot);
    var run = new Hello.Run(runId, runningTimes.with(expected).shown());
    return new Hello(shown, purpose, expected, settings.level(), listening, run);
  }

  /**
   * Whether a hello still shows the running time that this node would show now. If not, its
   * receiver may have seen the newer time first, on another connection, and its refusal means
   * nothing.
   */
  boolean isCurrent(Hello sent) {
    return sent.run().seconds() >= runningTimes.with(sent.expected()).shown();
  }

  RunningTimes runningTimes() {
    return runningTimes;
  }

  DiskCopies copies() {
    return copies;
  }

  /** Sets the ids of removed nodes, which are refused whatever boot they show. */
  void setRemovedNodes(Collection<Long> nodes) {
    removed = List.copyOf(nodes); // shares the map's immutable list
    boots.keySet().removeIf(this::isRemoved);
    runningTimes.forget(removed);
    copies.forget(removed);
  }

  boolean isRemoved(long node) {
    return removed.contains(node);
  }

  /** The newest feature level that this node supports. */
  int level() {
    return settings.level();
  }

  /** Refuses nodes that don't support this feature level, or the floor. */
  void requireLevel(int level) {
    requiredLevel = Math.max(level, FeatureLevel.OLDEST);
  }

  Map<Long, Integer> refusedLevels() {
    return refusedLevels.recent();
  }

  /** Whether a node of this feature level may talk to this one. */
  boolean isSufficient(int level) {
    return level >= requiredLevel;
  }

  /**
   * Throws the reason unless the node that sent this hello may talk to this one.
   *
   * @param host from which the hello has come
   */
  void admit(Hello hello, String host) throws RefusedException {
    PeerIdentity other = hello.self();
    long secondsSeen = runningTimes.with(other.node()).seen();
    Optional<PeerRefusal> refusal =
        PeerAdmission.refusal(peerIdentity, hello, bootSeen(other.node()))
            .or(() -> removal(other.node()))
            .or(() -> oldLevel(hello))
            .or(() -> PeerAdmission.oldDisk(peerIdentity, hello, secondsSeen))
            .or(() -> suspension(hello))
            .or(() -> copies.refusalOfSecond(hello, host));
    if (refusal.filter(found -> found.reason() == Reason.OLD_BOOT).isPresent()) {
      copies.refused(hello, host);
    }
    if (refusal.isPresent()) {
      throw new RefusedException(refusal.get());
    }
  }

  private Optional<PeerRefusal> removal(long node) {
    return isRemoved(node) ? Optional.of(PeerAdmission.removed(node)) : Optional.empty();
  }

  /** The reason to refuse a node whose version is too old. */
  Optional<PeerRefusal> oldLevel(Hello hello) {
    if (isSufficient(hello.level())) {
      return Optional.empty();
    }
    refusedLevels.add(hello.self().node(), hello.level());
    return Optional.of(PeerAdmission.oldLevel(peerIdentity, hello, requiredLevel));
  }

  /** One-shot requests are exempt: otherwise two suspended nodes would never let each other in. */
  private Optional<PeerRefusal> suspension(Hello hello) {
    if (clusterMembership.hasWithdrawn()) {
      return Optional.of(PeerAdmission.withdrawn(peerIdentity.node()));
    }
    return clusterMembership.isSuspended() && hello.purpose() != Hello.Purpose.ONE_SHOT
        ? Optional.of(PeerAdmission.suspended(peerIdentity.node()))
        : Optional.empty();
  }

  /** A node has admitted this one at an address that this node trusts. */
  void reached(PeerIdentity other) {
    recordBoot(other.node(), other.boot());
    clusterMembership.admitted(other.node());
  }

  /** The process that sent this hello has answered a ping, at an address that this node trusts. */
  void answered(Hello hello, PeerAddress address, long runningSeconds) {
    runningTimes.saw(hello.self().node(), runningSeconds);
    copies.answered(hello, address);
  }

  /**
   * A node has refused this one at an address that this node trusts. If this node belongs to no
   * cluster, one refusal is enough to end it: its disk has no data and knows no voters.
   */
  void refusedBy(long node, PeerRefusal peerRefusal) {
    if (peerRefusal.isForGood() && peerIdentity.cluster().isEmpty()) {
      end(peerRefusal);
    } else if (peerRefusal.isForGood() && clusterMembership.refused(node, peerRefusal)) {
      suspended.run();
    }
  }

  /**
   * Starts suspended, and shows others the boot in which it was refused. Does nothing for a disk
   * without a cluster, which must not act anyway and has its own reason.
   */
  void suspendedSince(long boot) {
    if (peerIdentity.cluster().isPresent()) {
      shownBoot = Math.min(boot, peerIdentity.boot());
      refusedBy(peerIdentity.node(), PeerAdmission.refusedBefore());
    }
  }

  /**
   * Applies the majority's decision, if there is one. The suspension is removed from the disk
   * before others see the boot of this start. Returns whether there was a decision.
   */
  boolean applyDecision(Collection<AdmissionAnswer> answers, SuspensionStore mark) {
    return switch (clusterMembership.verdict(answers)) {
      case ClusterMembership.Verdict.Open _ -> false;
      case ClusterMembership.Verdict.Member _ -> {
        mark.clear();
        shownBoot = peerIdentity.boot();
        clusterMembership.resume(answers);
        yield true;
      }
      case ClusterMembership.Verdict.Ended(PeerRefusal peerRefusal) -> {
        end(peerRefusal);
        yield true;
      }
    };
  }

  private void end(PeerRefusal peerRefusal) {
    if (peerRefusal.reason() == Reason.REMOVED) {
      events.removed(peerRefusal.because());
    } else {
      events.outdated(peerRefusal.because());
    }
  }

  /**
   * Records a node's boot counter, and reports it if it is the highest so far. This is one step, so
   * no lane opens between the two.
   */
  synchronized void recordBoot(long node, long boot) {
    if (boot > bootSeen(node)) {
      boots.put(node, boot);
      events.booted(node, boot);
    }
  }

  /** As {@link #recordBoot}, for a start that the cluster map has. */
  void expectBoot(long node, long boot) {
    if (!copies.mayBeOfClone(node, boot)) {
      recordBoot(node, boot);
    }
  }

  long bootSeen(long node) {
    return boots.getOrDefault(node, 0L);
  }

  Optional<LiveTls> tls() {
    return settings.tls();
  }

  PeerDialer dialer() {
    return new PeerDialer(tls(), limits().handshake());
  }

  SendQueue newQueue(long bytesMax) {
    return new SendQueue(bytesMax, settings.heap().account(HeapShare.PEER_MESSAGES));
  }

  PeerLimits limits() {
    return settings.limits();
  }

  PeerEvents events() {
    return events;
  }

  PeerCounters counters() {
    return counters;
  }
}
