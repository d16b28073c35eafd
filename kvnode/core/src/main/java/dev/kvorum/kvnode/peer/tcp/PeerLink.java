package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.LaneState;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.PeerStatus;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.raft.Message;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * The two lanes to one other node: a swift one for small or urgent messages, and a bulk one for
 * large messages that would delay the others.
 */
final class PeerLink {

  /** Limits the probes of reported addresses: anybody may report any address. */
  private static final int PROBES_MAX = 8;

  private final long node;
  private final LocalNode local;
  private final PeerLane swift;
  private final PeerLane bulk;
  private final AtomicInteger openRequests = new AtomicInteger();

  private final Semaphore probes = new Semaphore(PROBES_MAX);

  private volatile AddressHints hints = AddressHints.NONE;

  PeerLink(long node, LocalNode local) {
    this.node = node;
    this.local = local;
    this.swift = new PeerLane(node, Hello.Purpose.SWIFT, local, () -> hints);
    this.bulk = new PeerLane(node, Hello.Purpose.BULK, local, () -> hints);
  }

  List<PeerLane> lanes() {
    return List.of(swift, bulk);
  }

  void send(Message message) {
    OutgoingMessage.Raft item = OutgoingMessage.Raft.of(message);
    if (item.bytes() > Frame.BYTES_MAX) {
      throw new IllegalArgumentException("a message of " + item.bytes() + " bytes");
    }
    PeerLane lane = message instanceof Message.SnapshotChunk ? bulk : swift;
    Optional<LaneSession> session = lane.session();
    if (session.isPresent()) {
      session.get().send(item);
    } else {
      local.counters().messagesDropped.increment();
    }
  }

  void pulse() {
    swift.session().ifPresent(LaneSession::pulse);
  }

  PendingRequest request(byte[] payload, PeerResponseHandler handler) {
    var request = new OpenRequest(payload, handler, openRequests::decrementAndGet);
    if (openRequests.incrementAndGet() > local.limits().openRequests()) {
      request.answer(new PeerResponse.Busy());
      return () -> {};
    }
    PeerLane lane = payload.length > OutgoingMessage.LARGE_BYTES ? bulk : swift;
    Optional<LaneSession> session = lane.session();
    if (session.isEmpty()) {
      request.fail("no lane to node " + PeerIdentity.name(node) + " is open");
      return () -> {};
    }
    session.get().request(request);
    return () -> session.get().cancel(request);
  }

  /** The other node has answered a ping, which takes the swift lane. */
  void answered(long runningSeconds) {
    swift.answered(runningSeconds);
  }

  AddressHints hints() {
    return hints;
  }

  /** Takes a permit to probe a reported address; false if too many probes are running. */
  boolean tryBeginProbe() {
    return probes.tryAcquire();
  }

  void endProbe() {
    probes.release();
  }

  /** Sends a ping on the open lanes with the next watch. */
  void requestPing() {
    lanes().stream().flatMap(lane -> lane.session().stream()).forEach(LaneSession::requestPing);
  }

  boolean isOpen() {
    return swift.state() instanceof LaneState.Open;
  }

  /** The newest feature level that the other node supports; empty while it isn't connected. */
  OptionalInt level() {
    return swift.state() instanceof LaneState.Open open
        ? OptionalInt.of(open.level())
        : OptionalInt.empty();
  }

  boolean isOpenAt(PeerAddress place) {
    return swift.state() instanceof LaneState.Open open && open.address().equals(place);
  }

  /** Changes the address hints; a lane that is not open tries new ones at once. */
  synchronized void hint(UnaryOperator<AddressHints> change) {
    AddressHints before = hints;
    hints = change.apply(before);
    if (!hints.equals(before)) {
      lanes().stream().filter(lane -> lane.session().isEmpty()).forEach(PeerLane::retry);
    }
  }

  void watch(long nowNanos) {
    lanes().forEach(lane -> lane.watch(nowNanos));
  }

  PeerStatus status(Optional<PeerRefusal> refusedHere) {
    long queued =
        lanes().stream()
            .flatMap(lane -> lane.session().stream())
            .mapToLong(LaneSession::queuedBytes)
            .sum();
    return new PeerStatus(
        node,
        local.bootSeen(node),
        hints.candidates(),
        swift.state(),
        refusedHere,
        openRequests.get(),
        queued);
  }
}
