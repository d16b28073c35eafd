package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.Await;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.peer.LaneState;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerAdmissionVoters;
import dev.kvorum.kvnode.peer.PeerCounters;
import dev.kvorum.kvnode.peer.PeerEvents;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerSettings;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.tls.LiveTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/** A node that records the events of its lanes. */
final class TestPeer implements PeerEvents, AutoCloseable {

  static final UUID CLUSTER = new UUID(1, 1);

  /** Limits that a test can reach. */
  static final PeerLimits LIMITS = limits(Duration.ofSeconds(20), Duration.ofSeconds(2));

  /** Limits with a short silence, which a test can wait for. */
  static final PeerLimits IMPATIENT = limits(Duration.ofMillis(800), Duration.ofSeconds(2));

  /** Limits that let a node finish all replies and writes when it closes. */
  static final PeerLimits THOROUGH = limits(Duration.ofSeconds(20), Duration.ofMinutes(1));

  /** Serves one-shot requests, in another way than those of members. */
  static final RequestHandler REVERSED =
      (_, payload, reply) -> {
        var reversed = new byte[payload.length];
        for (int i = 0; i < payload.length; i++) {
          reversed[i] = payload[payload.length - 1 - i];
        }
        reply.send(reversed);
      };

  static final RequestHandler ECHO = (_, payload, reply) -> reply.send(payload);

  private final PeerIdentity peerIdentity;
  private final PeerLanes lanes;
  private final List<Message> received = new ArrayList<>();
  private final List<String> events = new CopyOnWriteArrayList<>();

  private TestPeer(
      PeerIdentity peerIdentity, PeerLimits limits, RequestHandler handler, Optional<LiveTls> tls) {
    this.peerIdentity = peerIdentity;
    var settings =
        new PeerSettings(
            peerIdentity,
            new PeerAddress("127.0.0.1", 0),
            "",
            FeatureLevel.NEWEST,
            limits,
            tls,
            HeapBudget.ofThisJvm());
    try {
      this.lanes = PeerLanes.open(settings, this, handler, REVERSED);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static PeerLimits limits(Duration silence, Duration flush) {
    return new PeerLimits(
        4 << 20,
        4 << 20,
        2000,
        32,
        Duration.ofSeconds(5),
        silence,
        flush,
        PeerLimits.DEFAULT.renewal());
  }

  static TestPeer start(long node) {
    return start(node, ECHO);
  }

  static TestPeer start(long node, RequestHandler handler) {
    return start(member(node, 1), LIMITS, handler);
  }

  static TestPeer start(PeerIdentity peerIdentity, PeerLimits limits, RequestHandler handler) {
    TestPeer started = begin(peerIdentity, limits, handler);
    started.lanes.accept();
    return started;
  }

  /** Binds the port, but accepts no connections yet. */
  static TestPeer begin(PeerIdentity peerIdentity, PeerLimits limits, RequestHandler handler) {
    return new TestPeer(peerIdentity, limits, handler, OverBothChannels.tls());
  }

  static TestPeer start(long node, PeerLimits limits, RequestHandler handler, LiveTls tls) {
    var started = new TestPeer(member(node, 1), limits, handler, Optional.of(tls));
    started.lanes.accept();
    return started;
  }

  static PeerIdentity member(long node, long boot) {
    return new PeerIdentity(node, Optional.of(CLUSTER), boot);
  }

  @Override
  public void pulsed(long node) {
    events.add("pulse of " + node);
  }

  PeerLanes lanes() {
    return lanes;
  }

  long node() {
    return peerIdentity.node();
  }

  PeerAddress address() {
    return new PeerAddress("127.0.0.1", lanes.port());
  }

  PeerCounters counters() {
    return lanes.counters();
  }

  /** Joins a cluster that consists of these voters. */
  TestPeer among(Long... voters) {
    lanes.setAdmissionVoters(
        new PeerAdmissionVoters(List.of(voters), List.of(voters), List.of(voters)));
    return this;
  }

  /** Joins a cluster with one other node as the only voter; this node holds no replicas. */
  TestPeer emptyUnder(long voter) {
    lanes.setAdmissionVoters(
        new PeerAdmissionVoters(List.of(voter), List.of(voter, node()), List.of(voter)));
    return this;
  }

  void knows(TestPeer other) {
    lanes.setAddress(other.node(), other.address());
  }

  /** Connects to another node and waits until both lanes are open. */
  void reaches(TestPeer other) {
    long opened = counters().lanesOpened.sum();
    knows(other);
    Await.until("lanes to node " + other.node(), () -> opened + 2 <= counters().lanesOpened.sum());
  }

  LaneState lane(long node) {
    return lanes.status().stream()
        .filter(status -> status.node() == node)
        .findFirst()
        .orElseThrow()
        .lane();
  }

  Optional<PeerRefusal.Reason> refused(long node) {
    return lane(node) instanceof LaneState.Refused refused
        ? Optional.of(refused.refusal().reason())
        : Optional.empty();
  }

  List<Message> received() {
    synchronized (received) {
      return List.copyOf(received);
    }
  }

  List<Long> rounds() {
    return received().stream()
        .filter(Message.Heartbeat.class::isInstance)
        .map(message -> ((Message.Heartbeat) message).round())
        .toList();
  }

  /** All events up to now. */
  List<String> events() {
    return List.copyOf(events);
  }

  @Override
  public void received(long node, List<Message> messages) {
    synchronized (received) {
      received.addAll(messages);
    }
  }

  @Override
  public void opened(long node) {
    events.add("opened " + node);
  }

  @Override
  public void closed(long node) {
    events.add("closed " + node);
  }

  @Override
  public void booted(long node, long boot) {
    events.add("booted " + node + " " + boot);
  }

  @Override
  public void outdated(String because) {
    events.add("outdated");
  }

  @Override
  public void removed(String because) {
    events.add("removed");
  }

  @Override
  public void close() {
    lanes.close();
  }
}
