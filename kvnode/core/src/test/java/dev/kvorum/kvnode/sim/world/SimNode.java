package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.NodeIdentityStore;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalDamagedException;
import dev.kvorum.kvnode.log.WalFailedException;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.DurabilityChecker;
import dev.kvorum.kvnode.sim.checkers.ShardTimeChecker;
import dev.kvorum.kvnode.sim.checkers.SuspensionChecker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A machine: its disk, its clock, and a process, if one runs. All events of the process belong to
 * one run of it (its life), and are dropped when it dies.
 */
public final class SimNode {

  static final String IMAGES_RESTORED = "disks put back to an image";

  public enum State {
    DOWN,
    UP,
    /**
     * Running, but not as a member: its disk is unknown to the cluster, or another node refuses it.
     */
    OUTSIDE,
    /** It refuses to start, correctly, until its disk is repaired. */
    REFUSED
  }

  private static final long AWAY_NANOS_MIN = 30 * SECOND;

  private final SimContext context;
  private final SimNetwork network;
  private final int ordinal;
  private final SplittableRandom random;
  private final SimDisk disk;
  private final SimEngines engines;
  public final SimHeap heap = new SimHeap();

  /** Whether the node refuses all reads, as if too many were waiting for its disk. */
  public boolean refusesReads;

  public final InjectedLogDamage logDamage = new InjectedLogDamage();
  private final DurabilityChecker durabilityChecker = new DurabilityChecker();
  private final SimPeerPort peerPort = new SimPeerPort(this);

  /** The setting {@code upgrade-without} of the next start. */
  public Set<Integer> upgradeWithout = Set.of();

  private long id;
  private final List<Runnable> deathListeners = new ArrayList<>();
  private SimClock clock;
  private State state = State.DOWN;
  private Optional<SimProcess> process = Optional.empty();
  private long life;
  private long pausedUntil;
  private long awayUntil;
  private long startedAt;
  private long boots;
  private long bootsShown;
  private SuspensionChecker suspensionChecker = new SuspensionChecker(0);
  private ShardTimeChecker shardTimeChecker;
  private boolean oldCopy;
  private int level = FeatureLevel.NEWEST;

  public SimNode(SimContext context, SimNetwork network, int ordinal, SplittableRandom random) {
    this.context = context;
    this.network = network;
    this.ordinal = ordinal;
    this.random = random;
    disk = new SimDisk(random.nextLong());
    disk.setRedundantFilesApart();
    disk.allowOnlyDataFiles();
    disk.follow(context::now);
    engines = new SimEngines(context.scenario(), new SlowReads(this, context.scenario(), random));
    shardTimeChecker = new ShardTimeChecker(context::now);
    clock = new SimClock(context, random, 0, this::after);
    id = format();
  }

  public int ordinal() {
    return ordinal;
  }

  /** The machine's address, whatever id its disk has. */
  public PeerAddress address() {
    return new PeerAddress("node-" + ordinal, 7080);
  }

  /** The id on the disk with which the node formed the cluster, or last asked to join. */
  public long id() {
    return id;
  }

  public State state() {
    return state;
  }

  /** The newest feature level that the node's version supports. */
  public int level() {
    return level;
  }

  /** Whether the node runs, and its disk lets the release with this feature level start. */
  public boolean mayGoBackTo(int old) {
    return process.filter(running -> running.membership.level() <= old).isPresent();
  }

  /**
   * Leaves the disk as the release of the state's feature level has, when it formed the cluster.
   */
  public void formWithOldRelease(ClusterState first) {
    try {
      NodeIdentityStore home = NodeIdentityStore.open(disk, disk.machineBoot(), random::nextLong);
      DiskMembership.of(disk, home, Optional.empty(), first.level()).join(first, SyncPolicy.ALWAYS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The next start runs a version that supports this feature level. */
  public void install(int newest) {
    level = newest;
  }

  public boolean runs() {
    return switch (state) {
      case UP, OUTSIDE -> true;
      case DOWN, REFUSED -> false;
    };
  }

  public SimDisk disk() {
    return disk;
  }

  public SimEngines engines() {
    return engines;
  }

  public SimClock clock() {
    return clock;
  }

  public DurabilityChecker durabilityChecker() {
    return durabilityChecker;
  }

  public ShardTimeChecker shardTimeChecker() {
    return shardTimeChecker;
  }

  public SimCarrier carrier() {
    return context.carrier();
  }

  public SimNetwork network() {
    return network;
  }

  public SimPeerPort peerPort() {
    return peerPort;
  }

  Optional<SimProcess> process() {
    return process;
  }

  public long boots() {
    return boots;
  }

  /** Differs for each of its processes; boot numbers begin anew with a new disk. */
  long life() {
    return life;
  }

  /** When its last process began. */
  public long startedAt() {
    return startedAt;
  }

  /** The boot number that other nodes know: that of its last start as a member. */
  public long bootsShown() {
    return bootsShown;
  }

  /** Checks that this run of the node sends nothing while it is suspended. */
  SuspensionChecker suspensionChecker() {
    return suspensionChecker;
  }

  /** The node's replica of a shard, if it runs, has one and isn't suspended. */
  public Optional<RaftReplica> replica(long shard) {
    return process
        .filter(running -> !running.isSuspended())
        .flatMap(running -> running.replica(shard));
  }

  public Optional<LocalShards> local() {
    return process.filter(running -> !running.isSuspended()).map(SimProcess::local);
  }

  /** The node's map of the cluster, if it runs and has one. */
  public Optional<ClusterState> map() {
    return process.flatMap(SimProcess::map);
  }

  /** Present on the node that coordinates operations. */
  public Optional<ObservedCluster> clusterView() {
    return process.flatMap(running -> running.core().reporter().clusterView());
  }

  public List<RaftReplica> replicas() {
    return process.map(SimProcess::replicas).orElse(List.of());
  }

  public void runInBackground(Runnable task) {
    process.orElseThrow().background().execute(task);
  }

  public boolean knowsAllLeaders() {
    return process.orElseThrow().knowsAllLeaders();
  }

  /** Whether the node accepts more than deletions. */
  public boolean hasRoom() {
    return process.map(SimProcess::hasRoom).orElse(true);
  }

  /** Gives the node a map, as if it had asked another node for it. */
  public void learn(ClusterState state) {
    after(shortly(), () -> process.ifPresent(running -> running.learn(state)));
  }

  /** Whether a replica was removed from this node for good, with all its data. */
  public boolean hasDeleted(long replica) {
    return process.isPresent()
        && process.get().hasTombstone(replica)
        && !engines.replicas().contains(replica)
        && disk.list("snapshots").stream().noneMatch(name -> name.startsWith("r" + replica + "-"));
  }

  public boolean paused() {
    return context.now() < pausedUntil;
  }

  /** Runs a task when this run of the node ends. */
  public void onDeath(Runnable listener) {
    deathListeners.add(listener);
  }

  /** Starts a process, unless one runs. */
  public void boot(BootstrapRecord record) {
    boot(Optional.of(record), List.of());
  }

  /** Starts a process whose disk may be empty: it asks at these addresses to join. */
  public void join(List<PeerAddress> joinAddresses) {
    boot(Optional.empty(), joinAddresses);
  }

  private void boot(Optional<BootstrapRecord> record, List<PeerAddress> joinAddresses) {
    if (state != State.DOWN) {
      return;
    }
    clock = new SimClock(context, random, clock.wallOffsetMillis(), this::after);
    disk.faults().repair();
    state = State.OUTSIDE;
    note("boot", "");
    run(() -> open(record, joinAddresses));
  }

  /** The process dies at once; then something happens to the disk, such as a power failure. */
  public void die(Runnable fate) {
    if (!runs()) {
      return;
    }
    note("die", "");
    life++;
    state = State.DOWN;
    pausedUntil = 0;
    awayUntil = 0;
    process = Optional.empty();
    engines.crash();
    fate.run();
    List<Runnable> listeners = List.copyOf(deathListeners);
    deathListeners.clear();
    listeners.forEach(Runnable::run);
  }

  /** Stops the process in order, and then the machine. */
  public void shutDown() {
    run(
        () -> {
          process.ifPresent(SimProcess::stop);
          die(disk::crash);
        });
  }

  /** The disk is replaced by an empty one. */
  public void wipe() {
    die(() -> {});
    oldCopy = false;
    bootsShown = 0; // the next start has another id
    disk.wipe();
    engines.wipe();
    durabilityChecker.forget();
    logDamage.forget();
  }

  /** Whether the disk belongs to a node that the cluster has removed. */
  public boolean wasRemoved() {
    try {
      return DiskMembership.wasRemoved(disk);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public List<RefusedCopy> refusedCopies() {
    return process.orElseThrow().admission().refusedCopies();
  }

  public boolean isOldCopy() {
    return oldCopy;
  }

  /** Whether this is the process that runs now. */
  boolean isRunning(SimProcess asked) {
    return process.filter(running -> running == asked).isPresent();
  }

  /** Whether the node runs and is suspended, as another refuses it. */
  public boolean isSuspended() {
    return process.filter(SimProcess::isSuspended).isPresent();
  }

  /** Whether the node runs, but is suspended or may not use its disk in the cluster. */
  boolean refusesLanes() {
    return runs() && local().isEmpty();
  }

  /** Puts a flipped bit of the log back; the node has to start again. */
  public void mend() {
    if (logDamage.isPresent()) {
      die(disk::kill);
      logDamage.mend();
    }
    state = state == State.REFUSED ? State.DOWN : state;
  }

  /** Copies the whole disk. The image of a running node lacks what its engines have not flushed. */
  public DiskImage image() {
    return new DiskImage(id, context.now(), disk.copy(ordinal), engines.copyFiles());
  }

  /**
   * Switches the machine off, and replaces its disk by an image, which lacks all later votes and
   * writes. With the image of another machine, this one becomes a clone.
   */
  public void restore(DiskImage image) {
    die(() -> {});
    disk.restore(image.files());
    engines.restore(image.engines());
    id = image.node();
    oldCopy = true;
    context.totals().count(IMAGES_RESTORED);
    durabilityChecker.forget();
    logDamage.forget();
  }

  /** The process is stopped, as by a signal, while the machine's clocks go on. */
  public void pause(long nanos) {
    clock.paused(Math.max(0, context.now() + nanos - Math.max(pausedUntil, context.now())));
    stopProcess(nanos);
  }

  /** The machine sleeps: its monotonic clock stands still, and its date goes on. */
  public void sleep(long nanos) {
    clock.sleepUntil(context.now() + nanos);
    replicas().forEach(each -> context.history().group(each.shard()).forgetLease(each.id()));
    stopProcess(nanos);
  }

  /**
   * All clocks stand still, as in a paused virtual machine. The date is then behind, until {@link
   * SimClock#set} corrects it.
   */
  public void pauseMachine(long nanos) {
    clock.stopWithDateUntil(context.now() + nanos);
    for (RaftReplica each : replicas()) {
      context.history().group(each.shard()).excuseLease(each.id(), each.status().term());
    }
    stopProcess(nanos);
  }

  private void stopProcess(long nanos) {
    pausedUntil = Math.max(pausedUntil, context.now() + nanos);
    if (nanos >= AWAY_NANOS_MIN) {
      awayUntil = pausedUntil;
    }
  }

  /** Whether the process is stopped for so long that it completes no handshake in time. */
  public boolean isAway() {
    return context.now() < awayUntil;
  }

  /**
   * Runs an action of the process after a delay, if the process still lives then. A paused one runs
   * it when it continues.
   */
  public void after(long nanos, Runnable action) {
    long ofLife = life;
    context.events().after(nanos, () -> arrive(ofLife, action));
  }

  /** Runs an action at once, or after a pause. It is lost if the process doesn't live then. */
  void whenAwake(Consumer<SimProcess> action) {
    arrive(life, () -> process.ifPresent(action));
  }

  /** A client's request, on a thread of its own; it is lost if no process runs. */
  public void serve(Consumer<KeyValueStore> request) {
    whenAwake(running -> running.serve(request));
  }

  /** A request at the admin port, on a thread of its own. */
  public void serveAdmin(Consumer<NodeComponents> request) {
    serve(_ -> request.accept(process.orElseThrow().core()));
  }

  /** Runs each task on a thread of its own. Only for requests that this run of the node serves. */
  public Executor requestThreads() {
    return process.orElseThrow().requestThreads();
  }

  private long format() {
    try {
      return NodeIdentityStore.format(disk, random::nextLong);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void open(Optional<BootstrapRecord> record, List<PeerAddress> joinAddresses) {
    try {
      DiskSpaceMonitor.releaseIfFull(disk);
      NodeIdentityStore home = NodeIdentityStore.open(disk, disk.machineBoot(), random::nextLong);
      if (home.identity().level() > level) {
        state = State.REFUSED; // as the release before refuses the file
        return;
      }
      DiskMembership diskMembership = DiskMembership.of(disk, home, record, level);
      boots = home.identity().bootCounter();
      startedAt = context.now();
      boolean joins = diskMembership.mayJoin() && !joinAddresses.isEmpty();
      if (diskMembership.cluster().isEmpty() && !joins) {
        checkVotes();
        return;
      }
      id = home.identity().nodeId();
      suspensionChecker = new SuspensionChecker(id);
      shardTimeChecker = new ShardTimeChecker(context::now);
      var opened = new SimProcess(context, this, home.identity(), diskMembership, random.split());
      opened.start(joinAddresses);
      SimFailure.check(
          opened.isLogDamaged() == logDamage.isPresent(), "a damaged log is refused", ordinal);
      process = Optional.of(opened);
      if (!joins && !opened.isSuspended()) {
        becameMember();
      }
      context.totals().count("boots");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static List<SimNode> thoseUp(List<SimNode> nodes) {
    return nodes.stream().filter(node -> node.state == State.UP).toList();
  }

  /** The node is a member of the cluster from now on. */
  void becameMember() {
    state = State.UP;
    bootsShown = boots;
    network.connectToAll(this);
  }

  /** The node is suspended, as another refuses it. */
  void becameSuspended() {
    state = State.OUTSIDE;
  }

  /**
   * A node that can't take part any more may have lost data, but its terms and votes are on its
   * disk.
   */
  private void checkVotes() throws IOException {
    if (Wal.exists(disk) && !logDamage.isPresent()) {
      durabilityChecker.checkVotes(
          Wal.open(disk.copy(ordinal), context.scenario().wal()).recovered());
      context.totals().count("starts without a part in the cluster");
    }
  }

  private void arrive(long ofLife, Runnable action) {
    if (ofLife != life || !runs()) {
      return;
    }
    if (paused()) {
      context.events().at(pausedUntil, () -> arrive(ofLife, action));
    } else {
      run(action);
    }
  }

  private void run(Runnable action) {
    try {
      action.run();
    } catch (PowerCut e) {
      die(disk::crash);
    } catch (WalDamagedException e) {
      refused(e);
    } catch (UncheckedIOException | WalFailedException e) {
      failed(e);
    } catch (RuntimeException e) {
      throw new SimFailure("node " + ordinal + " has failed by itself", e);
    }
  }

  /** After a disk failure the machine goes down, too; a full disk ends only the process. */
  private void failed(RuntimeException e) {
    note("fail", e.getMessage());
    if (disk.faults().failed()) {
      die(disk::crash);
    } else if (disk.faults().ranOut()) {
      context.totals().count("processes ended by a full disk");
      die(disk::kill);
    } else {
      throw new SimFailure("node " + ordinal + " has failed by itself", e);
    }
  }

  private void refused(WalDamagedException e) {
    if (!logDamage.isNamedBy(e)) {
      throw new SimFailure("node " + ordinal + " has failed by itself", e);
    }
    note("refuse", e.getMessage());
    context.totals().count("starts refused for damage");
    die(() -> {});
    state = State.REFUSED;
  }

  void note(String kind, String words) {
    context.trace().note(kind, ordinal, life, () -> "n" + ordinal + " life " + life + " " + words);
  }

  /** A random delay, mostly short. */
  public long shortly() {
    return random.nextInt(20) == 0 ? random.nextLong(5 * MILLI) : random.nextLong(MILLI / 5);
  }
}
