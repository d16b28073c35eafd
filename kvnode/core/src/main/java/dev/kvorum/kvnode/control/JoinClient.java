package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.peer.JoinTransport;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Joins a node with an empty disk to a cluster: it asks one address after the other, again and
 * again, until a member has accepted it.
 */
public final class JoinClient {

  private static final System.Logger LOG = System.getLogger(JoinClient.class.getName());
  private static final long AGAIN_NANOS = Duration.ofMillis(500).toNanos();

  private final NodeJoined newcomer;
  private final Optional<UUID> cluster;
  private final Supplier<List<PeerAddress>> addresses;
  private final JoinTransport joinTransport;
  private final Consumer<ClusterState> onJoined;
  private final Queue<Heard> heard = new ConcurrentLinkedQueue<>();
  private int turn;
  private long nextNanos;
  private boolean begun;
  private boolean waits;
  private boolean done;
  private volatile String last = "";

  private record Heard(PeerAddress at, PeerResponse answer) {}

  /**
   * @param cluster the only one that it may join, where that is known
   * @param addresses of any members; asked for each time, as they may change
   * @param onJoined called once, on the replica thread, with the map that has this node in it
   */
  public JoinClient(
      NodeJoined newcomer,
      Optional<UUID> cluster,
      Supplier<List<PeerAddress>> addresses,
      JoinTransport joinTransport,
      Consumer<ClusterState> onJoined) {
    this.newcomer = newcomer;
    this.cluster = cluster;
    this.addresses = addresses;
    this.joinTransport = joinTransport;
    this.onJoined = onJoined;
  }

  /** On the replica thread, at every tick. */
  public void tick(long now) {
    for (Heard next = heard.poll(); next != null; next = heard.poll()) {
      waits = false;
      take(next);
    }
    boolean due = !begun || now - nextNanos >= 0;
    if (!done && !waits && due) {
      begun = true;
      nextNanos = now + AGAIN_NANOS;
      ask();
    }
  }

  /** The reason why it still waits, for people. Any thread. */
  public String detail() {
    List<PeerAddress> known = addresses.get();
    if (known.isEmpty()) {
      return "it asks to join a cluster, and knows no address of any member";
    }
    String list = known.stream().map(PeerAddress::toString).collect(Collectors.joining(", "));
    return "it asks to join a cluster, at " + list + (last.isEmpty() ? "" : "; " + last);
  }

  private void ask() {
    List<PeerAddress> known = addresses.get();
    if (!known.isEmpty()) {
      waits = true;
      ask(known.get(Math.floorMod(turn++, known.size())));
    }
  }

  private void ask(PeerAddress at) {
    joinTransport.requestOnce(
        at,
        new ClusterRequest.Join(newcomer).encode(),
        peerResponse -> heard.add(new Heard(at, peerResponse)));
  }

  private void take(Heard next) {
    switch (next.answer()) {
      case PeerResponse.Replied(byte[] payload) -> take(next.at(), JoinResponse.decode(payload));
      case PeerResponse.NotTaken(String why) -> refused(next.at(), why);
      case PeerResponse.Lost(String why) -> refused(next.at(), why);
      case PeerResponse.Busy _ -> refused(next.at(), "it has too much to do");
    }
  }

  private void take(PeerAddress at, JoinResponse joinResponse) {
    switch (joinResponse) {
      case JoinResponse.Joined(ClusterState map) when isAnother(map) ->
          refused(
              at, "it is in cluster " + map.clusterId() + ", and this node is to join another one");
      case JoinResponse.Joined(ClusterState map) when map.node(newcomer.node()).isPresent() -> {
        if (!done) {
          done = true;
          LOG.log(System.Logger.Level.INFO, "joined cluster " + map.clusterId() + " through " + at);
          onJoined.accept(map);
        }
      }
      case JoinResponse.Joined _ -> refused(at, "its map lacks this node");
      case JoinResponse.Refused(String why) -> refused(at, why);
    }
  }

  private boolean isAnother(ClusterState map) {
    return cluster.filter(wanted -> !wanted.equals(map.clusterId())).isPresent();
  }

  private void refused(PeerAddress at, String why) {
    String now = at + " answered last: " + why;
    if (!now.equals(last)) {
      LOG.log(System.Logger.Level.INFO, "not joined yet: " + now);
    }
    last = now;
  }
}
