package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerAdmissionVoters;
import dev.kvorum.kvnode.peer.PeerEvents;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerSettings;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.peer.RunningTimes;
import dev.kvorum.kvnode.peer.SuspensionStore;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;

/** The production rules of admission for one simulated node, without sockets. */
public final class SimulatedAdmission {

  /** A boot that no node ever has. */
  private static final long FORGED_BOOT = 1L << 60;

  /** Reactions of the simulated node to the events of admission. */
  public interface Listener {

    /** Another node has restarted. */
    default void booted(long node) {}

    /** A node that it has dialed refuses it for good. */
    default void refused(long by) {}

    /** It is suspended until a majority lets it in. */
    default void suspended() {}

    /** Its disk is an old copy and must never act again. */
    default void outdated() {}

    /** It was removed from the cluster. */
    default void removed() {}
  }

  private final LocalNode local;
  private final PeerAddress address;
  private final Listener listener;

  /** The answers of the current round, by address. */
  private final Map<Long, AdmissionAnswer> answers = new HashMap<>();

  /**
   * @param level the newest feature level that the node supports
   */
  public SimulatedAdmission(
      PeerIdentity self, PeerAddress address, int level, LongSupplier nanos, Listener listener) {
    this.address = address;
    this.listener = listener;
    local =
        new LocalNode(
            new PeerSettings(
                self,
                address,
                "",
                level,
                PeerLimits.DEFAULT,
                Optional.empty(),
                HeapBudget.ofThisJvm()),
            new Events(listener),
            listener::suspended,
            nanos);
    local.listensOn(address.port());
  }

  /** Restores a suspension from before this start. */
  public void remember(SuspensionStore mark) {
    mark.boot().ifPresent(local::suspendedSince);
  }

  public void expectBoot(long node, long boot) {
    local.expectBoot(node, boot);
  }

  public void setRemovedNodes(Collection<Long> removed) {
    local.setRemovedNodes(removed);
  }

  public void setAdmissionVoters(PeerAdmissionVoters now) {
    local.membership().setAdmissionVoters(now);
  }

  public int level() {
    return local.level();
  }

  public Map<Long, Integer> refusedLevels() {
    return local.refusedLevels();
  }

  public void requireLevel(int level) {
    local.requireLevel(level);
  }

  /** This node's disk belongs to a cluster from now on. */
  public void join(UUID cluster) {
    local.join(cluster);
  }

  /**
   * Handshake of a one-shot request: returns the reason if this node refuses the other, which
   * learns it.
   */
  public Optional<String> turnsAway(SimulatedAdmission other) {
    Optional<PeerRefusal> refusal = refusal(other);
    refusal.ifPresent(why -> other.local.refusedBy(local.identity().node(), why));
    return refusal.map(PeerRefusal::because);
  }

  /** The refusal that a suspended node gets when it asks whether it would be admitted. */
  public Optional<PeerRefusal> refusal(SimulatedAdmission other) {
    try {
      admit(other, Hello.Purpose.ONE_SHOT);
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of(e.refusal());
    }
  }

  /** Whether this node can open a lane to another; if not, it learns the reason. */
  public boolean opensTo(SimulatedAdmission other) {
    long there = other.local.identity().node();
    try {
      other.admit(this, Hello.Purpose.SWIFT);
    } catch (RefusedException e) {
      refusedAt(there, e.refusal());
      return false;
    }
    try {
      admit(other, Hello.Purpose.SWIFT);
    } catch (RefusedException e) {
      return false; // the other only logs this, and gets the same answer when it dials
    }
    local.reached(other.local.hello(Hello.Purpose.SWIFT, 0).self());
    return true;
  }

  private void admit(SimulatedAdmission other, Hello.Purpose purpose) throws RefusedException {
    local.admit(other.local.hello(purpose, local.identity().node()), other.address.host());
  }

  /** The other node has answered a ping on an open connection. */
  public void answeredPing(SimulatedAdmission other, long runningSeconds) {
    Hello hello = other.local.hello(Hello.Purpose.SWIFT, local.identity().node());
    local.answered(hello, other.address, runningSeconds);
  }

  /** The connection to a node is closed. */
  public void disconnected(long node) {
    local.copies().disconnected(node);
  }

  public RunningTimes runningTimes() {
    return local.runningTimes();
  }

  public List<RefusedCopy> refusedCopies() {
    return local.copies().refused();
  }

  public void withdraw() {
    local.membership().withdraw();
  }

  /** This node is refused at another node's address. */
  public void refusedAt(long node, PeerRefusal peerRefusal) {
    if (peerRefusal.isForGood()) {
      listener.refused(node);
    }
    local.refusedBy(node, peerRefusal);
  }

  /** An unknown client connects and claims to be a node, with a boot that the node never had. */
  public void receiveForgedHello(SimulatedAdmission as) {
    PeerIdentity node = as.local.identity();
    var forged = new PeerIdentity(node.node(), node.cluster(), FORGED_BOOT);
    try {
      local.admit(
          new Hello(
              forged,
              Hello.Purpose.SWIFT,
              local.identity().node(),
              as.local.level(),
              Optional.empty()),
          "stranger");
    } catch (RefusedException e) {
      // Only the effect of its hello matters.
    }
  }

  /** The map says that this node has left. */
  public void heardOfRemoval(String because) {
    long self = local.identity().node();
    local.refusedBy(self, new PeerRefusal(PeerRefusal.Reason.REMOVED, because));
  }

  public boolean isSuspended() {
    return local.membership().isSuspended();
  }

  /** Starts a new round, and returns the nodes to ask whether this one may take part. */
  public List<Long> beginPollingRound() {
    answers.clear();
    return local.membership().nodesToPoll();
  }

  /**
   * Applies one node's answer.
   *
   * @param place the node whose address was asked
   * @param node the node that answered there
   */
  public void answered(long place, long node, Optional<PeerRefusal> refusal, SuspensionStore mark) {
    if (refusal.isEmpty() || refusal.get().isForGood()) {
      answers.put(place, new AdmissionAnswer(place, node, refusal));
      local.applyDecision(answers.values(), mark);
    }
  }

  record Events(Listener listener) implements PeerEvents {
    @Override
    public void received(long node, List<dev.kvorum.kvnode.raft.Message> messages) {}

    @Override
    public void pulsed(long node) {}

    @Override
    public void opened(long node) {}

    @Override
    public void closed(long node) {}

    @Override
    public void booted(long node, long boot) {
      listener.booted(node);
    }

    @Override
    public void outdated(String because) {
      listener.outdated();
    }

    @Override
    public void removed(String because) {
      listener.removed();
    }
  }
}
