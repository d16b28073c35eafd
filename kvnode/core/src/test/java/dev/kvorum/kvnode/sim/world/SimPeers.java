package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerAdmissionVoters;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.peer.RunningTimes;
import dev.kvorum.kvnode.peer.SuspensionStore;
import dev.kvorum.kvnode.peer.tcp.SimulatedAdmission;
import dev.kvorum.kvnode.raft.Message;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;

/** The connections of one simulated process. */
final class SimPeers implements PeerNetwork {

  private final SimNode node;
  private final Peers peers;
  private final SimulatedAdmission admission;
  private final SimConnections connections;

  SimPeers(SimNode node, SimulatedAdmission admission, SimConnections connections) {
    this.node = node;
    this.admission = admission;
    this.connections = connections;
    peers = node.network().peersOf(node);
  }

  @Override
  public void send(long to, Message message) {
    peers.send(to, message);
  }

  @Override
  public void pulse(long to) {
    peers.pulse(to);
  }

  @Override
  public PendingRequest request(long to, byte[] payload, PeerResponseHandler handler) {
    return peers.request(to, payload, handler);
  }

  @Override
  public void requestOnce(PeerAddress address, byte[] payload, PeerResponseHandler handler) {
    node.network().joinTransportOf(node).requestOnce(address, payload, handler);
  }

  @Override
  public void accept() {}

  @Override
  public void join(UUID cluster) {
    admission.join(cluster);
  }

  @Override
  public void useSuspensionStore(SuspensionStore where) {
    admission.remember(where);
  }

  @Override
  public void setAdmissionVoters(PeerAdmissionVoters now) {
    admission.setAdmissionVoters(now);
  }

  @Override
  public void setRemovedNodes(Collection<Long> removed) {
    admission.setRemovedNodes(removed);
    connections.close(other -> removed.contains(other.node().id()));
  }

  @Override
  public void requireLevel(int level) {
    admission.requireLevel(level);
    connections.close(other -> other.admission().level() < level);
  }

  @Override
  public OptionalInt level(long other) {
    return other == node.id()
        ? OptionalInt.of(admission.level())
        : connections
            .with(other)
            .map(process -> OptionalInt.of(process.admission().level()))
            .orElse(OptionalInt.empty());
  }

  @Override
  public Map<Long, Integer> refusedLevels() {
    return admission.refusedLevels();
  }

  @Override
  public void expectBoot(long other, long boot) {
    admission.expectBoot(other, boot);
  }

  @Override
  public RunningTimes runningTimes() {
    return admission.runningTimes();
  }

  @Override
  public void answered(long other, long runningSeconds) {
    connections
        .with(other)
        .ifPresent(process -> admission.answeredPing(process.admission(), runningSeconds));
  }

  @Override
  public List<RefusedCopy> refusedCopies() {
    return admission.refusedCopies();
  }

  @Override
  public void withdraw() {
    admission.withdraw();
    node.becameSuspended();
  }

  @Override
  public void suspendAsRemoved(String because) {
    admission.heardOfRemoval(because);
  }

  @Override
  public boolean isSuspended() {
    return admission.isSuspended();
  }

  @Override
  public void setAddress(long other, PeerAddress address) {
    connections.setAddress(other, address);
  }

  @Override
  public void forget(long other) {}

  @Override
  public void keepOnly(Collection<Long> others) {}
}
