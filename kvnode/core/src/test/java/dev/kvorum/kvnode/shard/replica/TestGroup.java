package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.raft.StartOptions;
import dev.kvorum.kvnode.shard.hosting.ReplicaOpener;
import dev.kvorum.kvnode.shard.machine.HookedEngine;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.NoLineage;
import dev.kvorum.kvnode.shard.machine.ShardLineage;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.replica.context.ComparisonListener;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.route.LocalShard;
import dev.kvorum.kvnode.shard.route.ReadLimit;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The replicas of one shard, each on a node of its own, with the production code for replicas, logs
 * and engines. All of them run on the test's thread, with disks in memory and a network that a test
 * can inspect.
 */
public final class TestGroup implements AutoCloseable {

  public static final ReplicaContext.Limits SMALL =
      new ReplicaContext.Limits(64, 4 << 10, 64 << 10, 1 << 10, 512, 96 << 10, 64 << 10);
  private static final WalOptions WAL =
      new WalOptions(16 << 10, 8 << 10, 4 << 10, 1, SyncPolicy.ALWAYS);

  /** One node with its replica. */
  public final class Member {
    public final long node;
    public final SimDisk disk;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<Runnable> copies = new ArrayDeque<>();
    private final Deque<Runnable> transfers = new ArrayDeque<>();
    BackgroundQueues background;
    final EngineUnderTest kind;
    EngineStore store;
    public Wal wal;
    public HookedEngine engine;
    public RaftReplica replica;

    /** Writes nothing to the log, as on a disk that has stalled. */
    public boolean holdsLog;

    Member(long node, EngineUnderTest kind) {
      this.node = node;
      this.kind = kind;
      disk = new SimDisk(node);
    }

    public void open() {
      try {
        wal = Wal.open(disk, WAL);
        background = new BackgroundQueues(tasks::add, copies::add, transfers::add, (_, _) -> {});
        var context =
            new ReplicaContext(
                clock,
                disk,
                wal,
                new Network(node),
                new RoundTrips(),
                map,
                background,
                limits,
                new MovedBytes(),
                NodePressure.withoutPeers(),
                new EventLog(clock, map),
                ComparisonListener.NONE);
        long replicaId = shard.replicaOn(node).orElseThrow();
        store = kind.open(folder.resolve("node-" + node));
        engine = new HookedEngine(store.open(replicaId));
        replica =
            new ReplicaOpener(context, _ -> {}, RaftOptions.DEFAULT)
                .open(
                    new ReplicaOpener.Opening(
                        shard,
                        replicaId,
                        new ReplicaOpener.Origin.Founder(),
                        keeping(),
                        ++seeds,
                        StartOptions.FirstCampaign.AFTER_TIMEOUT),
                    engine,
                    this::machine);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private StateMachine machine(Engine opened, boolean founds) {
      var founding = ShardState.begin(shard.id(), shard.range(), shard.epoch());
      return new KeyValueMachine(opened, shardLineage, Optional.of(founding).filter(_ -> founds));
    }

    ReplicaOptions.Keeping keeping() {
      return kind == EngineUnderTest.MEMORY
          ? ReplicaOptions.Keeping.IN_SNAPSHOTS
          : ReplicaOptions.Keeping.IN_ENGINE;
    }

    /** The process dies and loses its memory. */
    public void kill() {
      replica = null;
      tasks.clear();
      copies.clear();
      transfers.clear();
      disk.kill();
      kind.crash(store);
    }

    public LocalShard shard() {
      return new LocalShard(replica, clock, () -> true, ReadLimit.OF_PROCESS);
    }

    public List<String> snapshots() {
      return disk.list("snapshots");
    }

    private boolean turn() {
      boolean busy = replica.doWork() > 0;
      replica.apply();
      while (!holdsLog && wal.doWork(clock.nanos()) > 0) {
        busy = true;
      }
      busy |= !holdsBackground && runFirst(tasks);
      busy |= !holdsBackground && !holdsCopies && runFirst(copies);
      busy |= !holdsBackground && !holdsCopies && runFirst(transfers);
      return busy;
    }

    private static boolean runFirst(Deque<Runnable> tasks) {
      Runnable first = tasks.poll();
      if (first != null) {
        first.run();
      }
      return first != null;
    }
  }

  private final class Network implements Peers {
    private final long from;

    Network(long from) {
      this.from = from;
    }

    @Override
    public void send(long node, Message message) {
      if (delivers.test(message)) {
        underWay.add(message);
      }
      sent.add(message);
    }

    @Override
    public void pulse(long node) {}

    @Override
    public PendingRequest request(long node, byte[] payload, PeerResponseHandler handler) {
      throw new UnsupportedOperationException("from node " + from);
    }
  }

  public final FakeClock clock = new FakeClock();
  public final ClusterMap map = new ClusterMap();
  public final ShardDescriptor shard;
  public final List<Member> members = new ArrayList<>();
  public final List<Message> sent = new ArrayList<>();
  public Predicate<Message> delivers = _ -> true;
  public boolean holdsBackground;

  /** Delays background copies, as on a node that copies a large shard. */
  public boolean holdsCopies;

  private final ShardLineage shardLineage;
  private final Deque<Message> underWay = new ArrayDeque<>();
  private final Path folder;
  private final ReplicaContext.Limits limits;
  private long seeds = 1;

  public TestGroup(Path folder, int replicas, EngineUnderTest kind, ReplicaContext.Limits limits) {
    this(folder, replicas, kind, limits, new NoLineage());
  }

  public TestGroup(
      Path folder,
      int replicas,
      EngineUnderTest kind,
      ReplicaContext.Limits limits,
      ShardLineage shardLineage) {
    this.shardLineage = shardLineage;
    this.folder = folder;
    this.limits = limits;
    learnAtFloor(map, record(replicas, replicas, 1));
    shard = map.state().orElseThrow().shardsOf(ClusterState.DEFAULT_KEYSPACE).getFirst();
    for (long node : shard.nodes()) {
      members.add(new Member(node, kind));
    }
    members.forEach(Member::open);
  }

  /** Gives a map the first state of a cluster, at the lowest feature level that takes writes. */
  public static void learnAtFloor(ClusterMap map, BootstrapRecord record) {
    map.update(ClusterMap.initialState(record));
    map.setEnforcedLevel(FeatureLevel.OLDEST);
  }

  public static BootstrapRecord record(int nodes, int replicationFactor, int shards) {
    return new BootstrapRecord(
        BootstrapRecord.FORMAT,
        new UUID(1, 2),
        IntStream.range(0, nodes)
            .mapToObj(
                i ->
                    new BootstrapRecord.Member(
                        i, 100 + i, new PeerAddress("host", 7080 + i).toString()))
            .toList(),
        shards,
        replicationFactor,
        dev.kvorum.kvnode.engine.EngineKind.MEMORY);
  }

  public Member member(int ordinal) {
    return members.get(ordinal);
  }

  /** Gives turns and delivers messages until nothing is left to do; time stands still. */
  public void settle() {
    boolean busy = true;
    while (busy) {
      busy = false;
      for (Member member : members) {
        busy |= member.replica != null && member.turn();
      }
      for (int count = underWay.size(); count > 0; count--) {
        Message message = underWay.poll();
        members.stream()
            .filter(member -> member.replica != null && member.replica.id() == message.route().to())
            .forEach(member -> member.replica.deliver(message));
        busy = true;
      }
    }
  }

  /** Lets time pass in ticks until a condition holds. */
  public void until(BooleanSupplier so) {
    for (int tick = 0; !so.getAsBoolean(); tick++) {
      if (tick > 10_000) {
        throw new AssertionError("it never comes to that");
      }
      tick();
    }
  }

  public void passMillis(long millis) {
    for (long passed = 0; passed < millis; passed += 10) {
      tick();
    }
  }

  private void tick() {
    clock.passMillis(10);
    settle();
  }

  public Member leader() {
    until(
        () ->
            members.stream().anyMatch(member -> member.replica != null && member.replica.leads()));
    return members.stream()
        .filter(member -> member.replica != null && member.replica.leads())
        .findFirst()
        .orElseThrow();
  }

  /** A write that succeeds. */
  public WriteResult write(Member at, Command command) {
    List<WriteResult> ends = offer(at, command);
    until(() -> !ends.isEmpty());
    return ends.getFirst();
  }

  public List<WriteResult> offer(Member at, Command command) {
    List<WriteResult> ends = new ArrayList<>();
    if (!at.replica.offer(
        PendingWrite.of(command, clock.nanos() + 60_000 * FakeClock.MILLI, ends::add))) {
      throw new AssertionError("refused");
    }
    return ends;
  }

  @Override
  public void close() {
    members.stream()
        .filter(member -> member.replica != null)
        .forEach(member -> member.store.close());
  }
}
