package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MICRO;
import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.backup.CutRequest;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.JoinTransport;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerRequestKind;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.shard.leaderless.LeaderlessTestAccess;
import dev.kvorum.kvnode.shard.replica.WriteHold;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.JournalHistory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The connections between all nodes. They are worse than real ones: a message in flight survives
 * the process that it was sent to.
 */
public final class SimNetwork {

  public static final String SCANS = "scans sent to other nodes";

  /** The current conditions of the network. */
  public record Conditions(
      double loss,
      double duplication,
      double strays,
      double heldBack,
      long delayNanosMax,
      Order order) {
    public static final Conditions CALM = new Conditions(0, 0, 0, 0, MILLI / 2, Order.KEPT);

    public Conditions withLoss(double rate) {
      return new Conditions(rate, duplication, strays, heldBack, delayNanosMax, order);
    }

    public Conditions withStrays(double rate) {
      return new Conditions(loss, duplication, rate, heldBack, delayNanosMax, order);
    }

    public Conditions withHeldBack(double rate) {
      return new Conditions(loss, duplication, strays, rate, delayNanosMax, order);
    }

    public Conditions withDuplication(double rate) {
      return new Conditions(loss, rate, strays, heldBack, delayNanosMax, order);
    }

    public Conditions withDelay(long nanosMax) {
      return new Conditions(loss, duplication, strays, heldBack, nanosMax, order);
    }

    public Conditions withOrder(Order next) {
      return new Conditions(loss, duplication, strays, heldBack, delayNanosMax, next);
    }
  }

  public enum Order {
    KEPT,
    ANY
  }

  /** The timeout of a connection for one request. */
  private static final long TIMEOUT_NANOS = 6 * SECOND;

  private static final long HELD_BACK_NANOS_MAX = 15 * SECOND;
  private static final long BREAK_NANOS_MAX = 300 * MILLI;

  private record Link(int from, int to) {}

  /** Chunks of a snapshot that leave at one moment. */
  private record Burst(Message.Route route, long atNanos) {}

  private final SimContext context;
  private final DecisionFaults decisionFaults;
  private final SplittableRandom random;
  private final List<SimNode> nodes;
  private final int distantNode;
  private final Map<Link, Integer> cuts = new HashMap<>();
  private final Map<Link, Long> lastArrival = new HashMap<>();
  private final Map<Integer, Long> lateness = new HashMap<>();
  private final Set<SimNode> withoutRaftMessages = new HashSet<>();
  private Burst lastBurst;
  private final Map<Integer, Long> requestsHeldUntil = new HashMap<>();
  private Runnable lateHoldListener = () -> {};
  private Conditions conditions = Conditions.CALM;
  private final Map<Integer, Long> onlyShard = new HashMap<>();
  private final Map<Integer, Long> blockedShard = new HashMap<>();
  private final Map<Integer, PeerRefusal> impostors = new HashMap<>();

  /**
   * @param nodes filled later
   */
  public SimNetwork(SimContext context, SplittableRandom random, List<SimNode> nodes) {
    this.context = context;
    decisionFaults = new DecisionFaults(context);
    this.random = random;
    this.nodes = nodes;
    distantNode = context.scenario().random("distant node").nextInt(3);
  }

  public Conditions conditions() {
    return conditions;
  }

  public void conditions(Conditions next) {
    conditions = next;
  }

  /** Drops all messages from one node to another until {@link #mend}, which undoes only one cut. */
  public void cut(SimNode from, SimNode to) {
    cuts.merge(new Link(from.ordinal(), to.ordinal()), 1, Integer::sum);
  }

  public void cutBothWays(SimNode one, SimNode other) {
    cut(one, other);
    cut(other, one);
  }

  public void mendBothWays(SimNode one, SimNode other) {
    mend(one, other);
    mend(other, one);
  }

  public void mend(SimNode from, SimNode to) {
    cuts.computeIfPresent(
        new Link(from.ordinal(), to.ordinal()), (_, count) -> count == 1 ? null : count - 1);
  }

  /**
   * Drops all messages from and to a node except those of one shard, until {@link #endRestriction};
   * requests for the map, too.
   */
  public void restrictToShard(SimNode node, long shard) {
    onlyShard.put(node.ordinal(), shard);
  }

  /** Requests that are sent to a node from now on arrive no earlier. */
  public void holdRequestsTo(SimNode node, long untilNanos) {
    requestsHeldUntil.put(node.ordinal(), untilNanos);
  }

  /** Drops the Raft messages of one shard from and to a node. */
  public void blockShard(SimNode node, long shard) {
    blockedShard.put(node.ordinal(), shard);
  }

  public void endRestriction(SimNode node) {
    onlyShard.remove(node.ordinal());
    blockedShard.remove(node.ordinal());
  }

  /**
   * An impostor answers at a node's address and refuses all connections, until {@link #unmask}. The
   * node itself runs on and connects to others.
   */
  public void impersonate(SimNode node, PeerRefusal peerRefusal) {
    impostors.put(node.ordinal(), peerRefusal);
  }

  public void unmask(SimNode node) {
    impostors.remove(node.ordinal());
  }

  /** Until {@link #deliverRaftMessagesTo}; requests and their answers still arrive. */
  public void dropRaftMessagesTo(SimNode node) {
    withoutRaftMessages.add(node);
  }

  public void deliverRaftMessagesTo(SimNode node) {
    withoutRaftMessages.remove(node);
  }

  /** Calls the listener whenever a cut's request for a view is delayed. */
  public void onLateHold(Runnable listener) {
    lateHoldListener = listener;
  }

  /** Delays messages to a node by this much from now on. */
  public void arriveLate(SimNode to, long nanos) {
    lateness.put(to.ordinal(), nanos);
  }

  /**
   * Connects a started node with all others that it can reach, in both directions, even without
   * messages to send.
   */
  void connectToAll(SimNode started) {
    for (SimNode other : nodes) {
      if (other.id() != started.id()) {
        dial(started, other);
        dial(other, started);
      }
    }
  }

  private void dial(SimNode from, SimNode to) {
    if (!cuts.containsKey(new Link(from.ordinal(), to.ordinal()))
        && !from.isAway()
        && machineOf(to.id(), from).equals(Optional.of(to))) {
      connects(from, to);
    }
  }

  /** The machine to which a node sends what is meant for an id, which clones share. */
  private Optional<SimNode> machineOf(long id, SimNode from) {
    List<SimNode> machines = nodes.stream().filter(node -> node.id() == id).toList();
    return machines.size() <= 1
        ? machines.stream().findFirst()
        : from.process().flatMap(sender -> sender.connections().choose(machines));
  }

  /** Whether a node reaches another, and both accept each other. */
  private boolean connects(SimNode from, SimNode to) {
    PeerRefusal peerRefusal = impostors.get(to.ordinal());
    if (peerRefusal != null) {
      from.peerPort().refusedAt(to, peerRefusal);
      return false;
    }
    return from.peerPort().connectsTo(to);
  }

  /** Asks the node at an address whether it would admit this node. */
  void askForAdmission(
      SimNode from, PeerAddress place, BiConsumer<Long, Optional<PeerRefusal>> answer) {
    nodes.stream()
        .filter(node -> node.address().equals(place) && from.peerPort().hasAddressOf(node))
        .findFirst()
        .ifPresent(
            to -> carryAdmissionRequest(from, to, refusal -> answer.accept(to.id(), refusal)));
  }

  private void carryAdmissionRequest(
      SimNode from, SimNode to, Consumer<Optional<PeerRefusal>> answer) {
    var there = new Link(from.ordinal(), to.ordinal());
    var back = new Link(to.ordinal(), from.ordinal());
    if (isCut(there) || isCut(back)) {
      return;
    }
    Consumer<Optional<PeerRefusal>> reply =
        refusal -> from.after(arrival(back) - context.now(), () -> answer.accept(refusal));
    PeerRefusal impostor = impostors.get(to.ordinal());
    context
        .events()
        .at(
            arrival(there),
            () -> {
              if (impostor == null) {
                to.peerPort().checkAdmission(from, reply);
              } else {
                reply.accept(Optional.of(impostor));
              }
            });
  }

  /** Breaks a connection. Each end notices that soon, late or never. */
  public void disconnect(SimNode one, SimNode other) {
    for (SimNode[] ends : new SimNode[][] {{one, other}, {other, one}}) {
      if (random.nextInt(4) > 0) {
        long delay =
            random.nextInt(3) == 0 ? random.nextLong(500 * MILLI) : random.nextLong(5 * MILLI);
        context.events().after(delay, () -> ends[0].peerPort().disconnected(ends[1]));
      }
    }
  }

  Peers peersOf(SimNode from) {
    return new Peers() {
      @Override
      public void send(long node, Message message) {
        from.durabilityChecker().sent(message);
        from.shardTimeChecker().sent(message);
        machineOf(node, from).ifPresent(to -> carry(from, to, message));
      }

      @Override
      public void pulse(long node) {
        context.totals().count("pulses");
        machineOf(node, from).ifPresent(to -> carryPulse(from, to));
      }

      @Override
      public PendingRequest request(long node, byte[] payload, PeerResponseHandler handler) {
        if (LeaderlessTestAccess.isFetch(payload)) {
          context.totals().count(JournalHistory.FETCHES);
        }
        var request = new SimRequest(from, handler);
        machineOf(node, from)
            .filter(other -> other.id() != from.id())
            .filter(other -> context.hasFaults() || !other.refusesLanes())
            .ifPresentOrElse(
                to -> carryRequest(from, to, payload, request),
                () -> refuseWithoutLane(from, node, request));
        long sentAt = from.clock().nanos();
        return () -> {
          long waitedMillis = (from.clock().nanos() - sentAt) / MILLI;
          if (waitedMillis < RouteTestAccess.millisOfWrite(payload).orElse(0)) {
            context.totals().count("forwarded writes that left a lost leader");
          }
          request.cancel();
        };
      }
    };
  }

  /**
   * Real nodes refuse a request at once if they have no connection for it, as for one to
   * themselves. While faults go on, a request to a node that is lost for good vanishes, as if its
   * connection had not timed out yet.
   */
  private void refuseWithoutLane(SimNode from, long to, SimRequest request) {
    if (to == from.id() || !context.hasFaults()) {
      from.after(0, () -> request.refused("no lane is open"));
    }
  }

  /**
   * Sends requests to addresses of the form {@code node-ORDINAL:7080}, whatever id the node there
   * has.
   */
  JoinTransport joinTransportOf(SimNode from) {
    return (address, payload, handler) -> {
      var request = new SimRequest(from, handler);
      context.events().after(TIMEOUT_NANOS, request::cancel);
      nodes.stream()
          .filter(node -> node.address().equals(address))
          .findFirst()
          .ifPresent(to -> carryJoinRequest(from, to, payload, request));
    };
  }

  private void carryJoinRequest(SimNode from, SimNode to, byte[] payload, SimRequest request) {
    var there = new Link(from.ordinal(), to.ordinal());
    var back = new Link(to.ordinal(), from.ordinal());
    if (isCut(there)) {
      return;
    }
    long sender = from.id(); // its disk may be replaced while the request is on its way
    context
        .events()
        .at(
            arrival(there),
            () ->
                to.peerPort()
                    .receiveJoinRequest(
                        from,
                        sender,
                        payload,
                        request::refused,
                        answer -> {
                          if (!isCut(back)) {
                            context.events().at(arrival(back), () -> request.replied(answer));
                          }
                        }));
  }

  private boolean isCut(Link link) {
    return cuts.containsKey(link) || random.nextDouble() < conditions.loss();
  }

  private void carry(SimNode from, SimNode to, Message message) {
    var link = new Link(from.ordinal(), to.ordinal());
    boolean lost =
        isLost(link, from, to)
            || isRestricted(link, message.route().shard())
            || withoutRaftMessages.contains(to);
    context
        .trace()
        .note(
            lost ? "lose" : "send",
            link.from * 16L + link.to,
            message.term(),
            () -> describe(link, message));
    if (lost) {
      return;
    }
    from.suspensionChecker().check(message);
    context.totals().count("messages");
    if (message instanceof Message.SnapshotChunk chunk) {
      context.totals().count("snapshot chunks");
      var burst = new Burst(chunk.route(), context.now());
      if (burst.equals(lastBurst)) {
        context.totals().count("snapshot chunks sent ahead");
      }
      lastBurst = burst;
    }
    context.events().at(arrival(link), () -> to.peerPort().receive(from, message));
    if (random.nextDouble() < conditions.duplication()) {
      context
          .events()
          .after(
              random.nextLong(20 * conditions.delayNanosMax()),
              () -> to.peerPort().receive(from, message));
    }
    if (random.nextDouble() < conditions.strays()) {
      SimNode other = nodes.get(random.nextInt(nodes.size()));
      context.events().at(arrival(link), () -> other.peerPort().receiveStray(message));
    }
  }

  /**
   * Carries a request and its answer. Either may be lost; the sender then cancels it at its
   * deadline.
   */
  private void carryRequest(SimNode from, SimNode to, byte[] payload, SimRequest request) {
    context.totals().count("requests to nodes");
    if (RouteTestAccess.isScan(payload)) {
      context.totals().count(SCANS);
    }
    var there = new Link(from.ordinal(), to.ordinal());
    var back = new Link(to.ordinal(), from.ordinal());
    DecisionFaults.Fate fate = decisionFaults.of(payload);
    if (fate.isLost() || isLost(there, from, to) || isRestricted(there, ShardDescriptor.META)) {
      return;
    }
    context
        .events()
        .at(
            Math.max(arrival(there), requestsHeldUntil.getOrDefault(to.ordinal(), 0L))
                + heldBack()
                + fate.delayNanos()
                + lateHold(payload),
            () -> {
              if (List.of(PeerRequestKind.CUT_HOLD, PeerRequestKind.INCREMENT_HOLD)
                      .contains(PeerRequestKind.of(payload[0]))
                  && CutRequest.decode(payload) instanceof CutRequest.Hold hold) {
                context.history().keys().holdArrives(hold.cut());
              }
              Optional<byte[]> busy = RouteTestAccess.busyAnswerTo(payload);
              if (busy.isPresent() && disturbsWriters()) {
                context.events().at(arrival(back), () -> request.replied(busy.get()));
                return;
              }
              to.peerPort()
                  .receive(
                      from,
                      payload,
                      answer -> {
                        if (fate.losesAnswer() || busy.isPresent() && disturbsWriters()) {
                          from.after(random.nextLong(BREAK_NANOS_MAX), request::cancel);
                        } else if (!isLost(back, to, from)) {
                          context.events().at(arrival(back), () -> request.replied(answer));
                        }
                      });
            });
  }

  /** Forwarded writes are refused or lose their answers, often while shards split or merge. */
  private boolean disturbsWriters() {
    return context.scenario().has(Feature.WRITERS) && context.hasFaults() && random.nextInt(5) == 0;
  }

  private long heldBack() {
    return conditions.heldBack() > 0 && random.nextDouble() < conditions.heldBack()
        ? context.heldRequests().hold(random.nextLong(HELD_BACK_NANOS_MAX))
        : 0;
  }

  /** Some leaders then hold for long before the last view is taken, and much happens meanwhile. */
  private long lateHold(byte[] request) {
    if (!context.scenario().has(Feature.LATE_HOLDS)
        || (request[0] & 0xff) != PeerRequestKind.CUT_HOLD.code()
        || random.nextInt(4) > 0) {
      return 0;
    }
    lateHoldListener.run();
    return random.nextLong(WriteHold.NANOS_MAX / 2, WriteHold.NANOS_MAX);
  }

  private boolean isLost(Link link, SimNode from, SimNode to) {
    return cuts.containsKey(link) || !connects(from, to) || random.nextDouble() < conditions.loss();
  }

  private boolean isRestricted(Link link, long shard) {
    return isRestricted(link.from(), shard) || isRestricted(link.to(), shard);
  }

  private boolean isRestricted(int node, long shard) {
    return onlyShard.getOrDefault(node, shard) != shard
        || blockedShard.getOrDefault(node, -1L) == shard;
  }

  private void carryPulse(SimNode from, SimNode to) {
    var link = new Link(from.ordinal(), to.ordinal());
    if (!cuts.containsKey(link) && connects(from, to) && random.nextDouble() >= conditions.loss()) {
      context.events().at(arrival(link), () -> to.peerPort().pulse(from));
    }
  }

  private long arrival(Link link) {
    long at =
        context.now()
            + random.nextLong(20 * MICRO, conditions.delayNanosMax() + 21 * MICRO)
            + distanceNanos(link.from())
            + lateness.getOrDefault(link.to(), 0L);
    return switch (conditions.order()) {
      case ANY -> at;
      case KEPT -> {
        long inOrder = Math.max(at, lastArrival.getOrDefault(link, 0L));
        lastArrival.put(link, inOrder);
        yield inOrder;
      }
    };
  }

  /** The delay of all that a node sends. */
  private long distanceNanos(int ordinal) {
    if (!context.scenario().has(Feature.DISTANCES)) {
      return 0;
    }
    return ordinal == distantNode ? 12 * MILLI : 2 * MILLI;
  }

  private static String describe(Link link, Message message) {
    String content =
        switch (message) {
          case Message.Append append ->
              "Append[term=%d, previous=%s, %d entries, commit=%d, round=%d]"
                  .formatted(
                      append.term(),
                      append.previous(),
                      append.entries().size(),
                      append.commit(),
                      append.round());
          case Message.SnapshotChunk chunk ->
              "SnapshotChunk[term=%d, %s, %d+%d of %d]"
                  .formatted(
                      chunk.term(),
                      chunk.snapshot(),
                      chunk.offset(),
                      chunk.bytes().length,
                      chunk.total());
          case Message other -> other.toString();
        };
    return "n%d>n%d s%d %s".formatted(link.from, link.to, message.route().shard(), content);
  }
}
