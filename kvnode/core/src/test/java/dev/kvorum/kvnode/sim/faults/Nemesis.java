package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimFaults;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;

/** Injects faults at random times, and repairs them after a while. */
public final class Nemesis {

  private static final int FULL_SEGMENTS_MAX = 6;

  /** With more at a time no two nodes reach each other, and nothing happens that could go wrong. */
  private static final int PARTITIONS_MAX = 3;

  private static final PeerRefusal OLD_COPY =
      new PeerRefusal(PeerRefusal.Reason.OLD_BOOT, "you are a copy");
  private static final PeerRefusal REMOVED =
      new PeerRefusal(PeerRefusal.Reason.REMOVED, "you have left");

  private final SimContext context;
  private final SimNetwork network;
  private final List<SimNode> nodes;
  private final BootstrapRecord record;
  private final SplittableRandom random;
  private final List<Fault> kinds;
  private final List<Runnable> remedies = new ArrayList<>();

  private final NodeLosses losses;
  private final DataDamage damage;

  /** Nodes whose disks don't belong to the first members of the cluster: they have to join. */
  private final Set<SimNode> joining = new HashSet<>();

  /** Lost nodes that keep their disks, and stay off until they are given up. */
  final Set<SimNode> away = new HashSet<>();

  private int partitions;
  private long nextImpostor;
  private long nextSickDisk;
  private long nextBrokenLink;
  private boolean stopped;
  private boolean isResting;

  public Nemesis(
      SimContext context,
      SimNetwork network,
      List<SimNode> nodes,
      BootstrapRecord record,
      SplittableRandom random) {
    this.context = context;
    this.network = network;
    this.nodes = nodes;
    this.record = record;
    this.random = random;
    kinds = List.copyOf(context.scenario().faults());
    losses = new NodeLosses(context);
    damage = new DataDamage(context, nodes, losses, context.scenario().random("damage"));
  }

  public void begin() {
    nodes.stream().filter(node -> !joining.contains(node)).forEach(node -> node.boot(record));
    context.events().after(context.scenario().calmNanos(), this::injectRandomFault);
    keepRunning();
  }

  /** Starts a node with an empty disk later. */
  public void letJoin(SimNode node, long nanos) {
    joining.add(node);
    context.events().after(nanos, () -> start(node));
  }

  /** Wipes a node or takes it away, if the cluster can spare it. */
  void lose(SimNode victim, boolean keepsDisk) {
    if (!keepsDisk) {
      wipe(victim);
    } else if (losses.isEmpty() && tryLose(victim)) {
      away.add(victim);
      kill(victim, victim.disk()::kill);
    }
  }

  boolean isLost(long node) {
    return losses.hasId(node);
  }

  /** The node is not started again after it has died, until {@link #letStart}. */
  public void keepOff(SimNode node) {
    away.add(node);
  }

  public void letStart(SimNode node) {
    away.remove(node);
    start(node);
  }

  public void start(SimNode node) {
    if (away.contains(node)) {
      return;
    }
    if (node.wasRemoved()) {
      node.wipe(); // as a node does that sets such data aside
      joining.add(node);
    }
    if (joining.contains(node)) {
      node.join(nodes.stream().filter(other -> other != node).map(SimNode::address).toList());
    } else {
      node.boot(record);
    }
  }

  /** Restarts nodes that were stopped by a delayed fault, such as a full disk. */
  private void keepRunning() {
    context
        .events()
        .after(
            300 * MILLI,
            () -> {
              nodes.stream()
                  .filter(node -> node.state() == SimNode.State.DOWN && node.boots() > 0)
                  .forEach(
                      node ->
                          context.events().after(random.nextLong(2 * SECOND), () -> start(node)));
              if (stopped) {
                new SuspensionRemedy(context, nodes).apply(this::start);
              }
              keepRunning();
            });
  }

  /** Injects no more faults, and repairs all that are left. */
  public void stop() {
    stopped = true;
    repairAll();
    nodes.forEach(node -> node.clock().set()); // a permit would last for up to an hour
  }

  /** Repairs all faults, and injects none until {@link #resume}. */
  public void rest() {
    isResting = true;
    repairAll();
    nodes.forEach(node -> node.disk().faults().cancel());
  }

  public void resume() {
    isResting = false;
  }

  private void repairAll() {
    List.copyOf(remedies).forEach(Runnable::run);
    network.conditions(SimNetwork.Conditions.CALM);
  }

  /** Whether no node was lost for good. */
  public boolean hasLostNoNode() {
    return losses.isEmpty();
  }

  /** Whether every write is kept, also one that a single leaderless replica has taken. */
  public boolean hasLostNoReplica() {
    return losses.isEmpty() && !damage.hasStruck();
  }

  /** Damage that the nodes have yet to repair. */
  public Optional<String> unrepaired() {
    return damage.unrepaired();
  }

  private void injectRandomFault() {
    if (stopped) {
      return;
    }
    Fault kind = kinds.get(random.nextInt(kinds.size()));
    boolean done = !isResting && injectAtRandomNode(kind);
    long pause = done ? 2 * context.scenario().faultEveryNanos() : 50 * MILLI;
    context.events().after(random.nextLong(pause), this::injectRandomFault);
  }

  /** Other faults seldom strike in the short time between a leader's view and its confirmation. */
  public void disturbCut() {
    if (random.nextBoolean()) {
      context
          .events()
          .after(
              random.nextLong(200 * MILLI),
              () -> {
                if (!stopped) {
                  injectAtRandomNode(Fault.UNNOTICED_TRANSFER);
                }
              });
    }
  }

  private boolean injectAtRandomNode(Fault kind) {
    SimNode victim = nodes.get(random.nextInt(nodes.size()));
    context
        .trace()
        .note("fault", kind.ordinal(), victim.ordinal(), () -> kind + " n" + victim.ordinal());
    boolean done = inject(kind, victim);
    if (done) {
      context.totals().fault(kind);
    }
    return done;
  }

  /** Returns whether the fault was possible. */
  private boolean inject(Fault kind, SimNode victim) {
    return switch (kind) {
      case POWER_LOSS -> mayLosePower(victim) && kill(victim, victim.disk()::crash);
      case KILL -> kill(victim, victim.disk()::kill);
      case REBOOT -> reboot(victim);
      case BLACKOUT -> blackout();
      case TORN_WRITE -> {
        boolean may = mayLosePower(victim);
        if (may) {
          victim.disk().faults().cutPowerAfter(random.nextLong(40));
        }
        yield may;
      }
      case FAILED_FORCE -> {
        boolean may = mayLosePower(victim);
        if (may) {
          victim.disk().faults().failForceAfter(random.nextLong(10));
        }
        yield may;
      }
      case PAUSE -> {
        victim.pause(random.nextLong(100 * MILLI, 3 * SECOND));
        yield true;
      }
      case PARTITION -> partition();
      case ONE_WAY -> oneWay(victim);
      case DISCONNECT -> disconnect(victim);
      case LOSS -> setConditions(network.conditions().withLoss(random.nextDouble(0.5)));
      case DUPLICATION ->
          setConditions(network.conditions().withDuplication(random.nextDouble(0.5)));
      case REORDERING ->
          setConditions(network.conditions().withOrder(SimNetwork.Order.ANY).withDelay(20 * MILLI));
      case DELAY ->
          setConditions(network.conditions().withDelay(random.nextLong(MILLI, 400 * MILLI)));
      case LATE_ARRIVALS -> lateArrivals(victim);
      case MISDELIVERY -> setConditions(network.conditions().withStrays(random.nextDouble(0.5)));
      case SLOW_DISK -> {
        slowLog(victim);
        yield slowBackground(victim);
      }
      case SLOW_LOG -> slowLog(victim);
      case SLOW_BACKGROUND -> slowBackground(victim);
      case FULL_DISK -> fullDisk(victim);
      case DAMAGE -> damage(victim);
      case WALL_JUMP -> {
        long most =
            Duration.ofHours(context.scenario().isMostlyLeaderless() ? 365 * 24 : 10).toMillis();
        victim.clock().jump(random.nextLong(-most, most));
        yield true;
      }
      case WIPED_DISK -> wipe(victim);
      case TRANSFER -> transfer(victim);
      case UNNOTICED_TRANSFER -> transfer(victim) && dropRaftMessages(victim);
      case RETURNING_LEADER -> transferAndReturn(victim);
      case DEAF_FOLLOWER -> deafen(victim);
      case DAMAGED_ENGINE ->
          damage.damageEngine(
              victim, mend -> later(random.nextLong(100 * MILLI, 6 * SECOND), mend));
      case SHARED_ERRORS ->
          damage.shareErrors(victim, mend -> later(random.nextLong(50 * MILLI, SECOND), mend));
      case LOST_STATE ->
          damage.loseState(victim, () -> kill(victim, victim.disk()::kill))
              || kill(victim, victim.disk()::kill);
      case SICK_DISK -> sickDisk(victim);
      case BROKEN_LINK -> breakLink(victim);
      case IMPOSTOR -> impersonate(victim);
      case HELD_BACK -> setConditions(network.conditions().withHeldBack(random.nextDouble(0.3)));
    };
  }

  private boolean kill(SimNode victim, Runnable fate) {
    if (!victim.runs()) {
      return false;
    }
    victim.die(fate);
    restartLater(victim);
    return true;
  }

  private boolean reboot(SimNode victim) {
    if (!victim.runs() || victim.paused()) {
      return false;
    }
    victim.shutDown();
    restartLater(victim);
    return true;
  }

  private void restartLater(SimNode victim) {
    nodes.stream()
        .filter(other -> other != victim)
        .forEach(other -> network.disconnect(victim, other));
    context.events().after(downNanos(), () -> start(victim));
  }

  /** With relaxed sync a node that loses power can't take part any more. */
  private boolean mayLosePower(SimNode victim) {
    return !relaxed() || tryLose(victim);
  }

  private boolean tryLose(SimNode victim) {
    return !damage.isLasting() && losses.tryLose(victim);
  }

  private boolean relaxed() {
    return context.scenario().wal().sync().relaxed();
  }

  private long downNanos() {
    return switch (random.nextInt(3)) {
      case 0 -> random.nextLong(10 * MILLI);
      case 1 -> random.nextLong(500 * MILLI);
      default -> random.nextLong(4 * SECOND);
    };
  }

  private boolean blackout() {
    nodes.forEach(node -> kill(node, node.disk()::crash));
    return true;
  }

  private boolean partition() {
    if (nodes.size() == 1 || partitions == PARTITIONS_MAX) {
      return false;
    }
    partitions++;
    List<SimNode> side = nodes.stream().filter(_ -> random.nextBoolean()).toList();
    List<SimNode[]> links = new ArrayList<>();
    for (SimNode one : side) {
      nodes.stream()
          .filter(other -> !side.contains(other))
          .forEach(other -> links.add(new SimNode[] {one, other}));
    }
    links.forEach(
        link -> {
          network.cutBothWays(link[0], link[1]);
          network.disconnect(link[0], link[1]);
        });
    later(
        random.nextLong(100 * MILLI, 4 * SECOND),
        () -> {
          partitions--;
          links.forEach(
              link -> {
                network.mendBothWays(link[0], link[1]);
              });
        });
    return !links.isEmpty();
  }

  private boolean oneWay(SimNode victim) {
    SimNode other = nodes.get(random.nextInt(nodes.size()));
    if (other == victim) {
      return false;
    }
    network.cut(victim, other);
    later(random.nextLong(100 * MILLI, 4 * SECOND), () -> network.mend(victim, other));
    return true;
  }

  private boolean disconnect(SimNode victim) {
    nodes.stream()
        .filter(other -> other != victim)
        .forEach(other -> network.disconnect(victim, other));
    return nodes.size() > 1;
  }

  private boolean setConditions(SimNetwork.Conditions next) {
    network.conditions(next);
    later(
        random.nextLong(100 * MILLI, 4 * SECOND),
        () -> network.conditions(SimNetwork.Conditions.CALM));
    return true;
  }

  /**
   * In half of the cases nothing leaves that node any more after a while: it still gets old
   * messages when the others have already elected another leader.
   */
  private boolean lateArrivals(SimNode victim) {
    network.arriveLate(victim, random.nextLong(100 * MILLI, 800 * MILLI));
    if (random.nextBoolean()) {
      context.events().after(random.nextLong(2 * SECOND), () -> fallSilent(victim));
    }
    later(random.nextLong(500 * MILLI, 5 * SECOND), () -> network.arriveLate(victim, 0));
    return nodes.size() > 1;
  }

  private void fallSilent(SimNode victim) {
    if (stopped || isResting) {
      return;
    }
    List<SimNode> others = nodes.stream().filter(other -> other != victim).toList();
    others.forEach(other -> network.cut(victim, other));
    later(
        random.nextLong(500 * MILLI, 4 * SECOND),
        () -> others.forEach(other -> network.mend(victim, other)));
  }

  private boolean slowLog(SimNode victim) {
    SimFaults faults = victim.disk().faults();
    faults.slowLog(random.nextLong(10 * MILLI, 4 * SECOND));
    later(random.nextLong(500 * MILLI, 5 * SECOND), () -> faults.slowLog(0));
    return true;
  }

  /** In half of the cases so slow that nodes join and leave, and shards split, meanwhile. */
  private boolean slowBackground(SimNode victim) {
    SimFaults faults = victim.disk().faults();
    long most = random.nextBoolean() ? SECOND : 10 * SECOND;
    faults.slowBackground(random.nextLong(10 * MILLI, most));
    later(random.nextLong(500 * MILLI, 10 * SECOND), () -> faults.slowBackground(0));
    return true;
  }

  /**
   * Leaves between no space at all and so much that only the log's space monitor refuses writes.
   */
  private boolean fullDisk(SimNode victim) {
    SimFaults faults = victim.disk().faults();
    long room = random.nextLong(FULL_SEGMENTS_MAX * (long) context.scenario().wal().segmentBytes());
    faults.limitCapacity(victim.disk().usedBytes() + room);
    later(random.nextLong(500 * MILLI, 5 * SECOND), () -> faults.limitCapacity(Long.MAX_VALUE));
    return true;
  }

  /** One node at a time, so that the others are faster. */
  private boolean sickDisk(SimNode victim) {
    if (context.now() >= nextSickDisk) {
      SimFaults faults = victim.disk().faults();
      long nanos = random.nextLong(SECOND, 12 * SECOND);
      nextSickDisk = context.now() + nanos;
      if (random.nextBoolean()) {
        faults.hang();
        later(nanos, faults::endHang);
      } else {
        faults.slowLog(random.nextLong(400 * MILLI, 2 * SECOND));
        later(nanos, () -> faults.slowLog(0));
      }
    }
    return true;
  }

  /** One link at a time, so that a third node reaches both ends. */
  private boolean breakLink(SimNode victim) {
    SimNode other = nodes.get(random.nextInt(nodes.size()));
    if (other != victim && context.now() >= nextBrokenLink) {
      long nanos = random.nextLong(4 * SECOND, 12 * SECOND);
      nextBrokenLink = context.now() + nanos;
      network.cut(victim, other);
      later(nanos, () -> network.mend(victim, other));
      if (random.nextBoolean()) {
        network.cut(other, victim);
        later(nanos, () -> network.mend(other, victim));
      }
    }
    return context.now() < nextBrokenLink;
  }

  /** The node must not use its log until the damage is repaired. */
  private boolean damage(SimNode victim) {
    Runnable fate = relaxed() ? victim.disk()::kill : victim.disk()::crash;
    if (victim.state() != SimNode.State.UP || victim.logDamage.isPresent() || !kill(victim, fate)) {
      return false;
    }
    later(random.nextLong(SECOND, 6 * SECOND), victim::mend);
    return damage.damageLog(victim);
  }

  private boolean wipe(SimNode victim) {
    if (losses.contains(victim) || !tryLose(victim)) {
      return false;
    }
    victim.wipe();
    if (context.scenario().has(Feature.ADMINISTRATOR)) {
      joining.add(victim);
    }
    restartLater(victim);
    return true;
  }

  /**
   * One impostor at a time, with pauses: while it answers, all nodes that connect there are
   * suspended.
   */
  private boolean impersonate(SimNode victim) {
    if (context.now() < nextImpostor || nodes.size() == 1) {
      return false;
    }
    long nanos = random.nextLong(10 * MILLI, 2 * SECOND);
    nextImpostor = context.now() + nanos + 3 * SECOND;
    nodes.stream()
        .filter(other -> other != victim)
        .forEach(other -> other.peerPort().receiveForgedHello(victim));
    network.impersonate(victim, random.nextBoolean() ? OLD_COPY : REMOVED);
    later(nanos, () -> network.unmask(victim));
    return true;
  }

  private boolean transfer(SimNode victim) {
    List<RaftReplica> leaders = victim.replicas().stream().filter(RaftReplica::leads).toList();
    leaders.forEach(leader -> leader.transferLeadership(OptionalLong.empty()));
    return !leaders.isEmpty();
  }

  private boolean transferAndReturn(SimNode victim) {
    List<RaftReplica> leaders = victim.replicas().stream().filter(RaftReplica::leads).toList();
    if (leaders.isEmpty()) {
      return false;
    }
    network.holdRequestsTo(victim, context.now() + 500 * MILLI);
    later(100 * MILLI, () -> transfer(victim));
    for (RaftReplica former : leaders) {
      later(
          300 * MILLI,
          () ->
              nodes.stream()
                  .flatMap(node -> node.replica(former.shard()).stream())
                  .filter(RaftReplica::leads)
                  .forEach(leader -> leader.transferLeadership(OptionalLong.of(former.id()))));
    }
    return true;
  }

  private boolean deafen(SimNode victim) {
    List<SimNode> others = nodes.stream().filter(other -> other != victim).toList();
    long nanos = random.nextLong(500 * MILLI, 1_200 * MILLI);
    others.forEach(other -> network.cut(other, victim));
    later(nanos - 100 * MILLI, () -> others.forEach(this::transfer));
    later(nanos, () -> others.forEach(other -> network.mend(other, victim)));
    return !others.isEmpty();
  }

  private boolean dropRaftMessages(SimNode victim) {
    network.dropRaftMessagesTo(victim);
    later(random.nextLong(100 * MILLI, 600 * MILLI), () -> network.deliverRaftMessagesTo(victim));
    return true;
  }

  private void later(long nanos, Runnable remedy) {
    Runnable once =
        new Runnable() {
          @Override
          public void run() {
            if (remedies.remove(this)) {
              remedy.run();
            }
          }
        };
    remedies.add(once);
    context.events().after(nanos, once);
  }
}
