package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.meta.StepCompleted;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.peer.RequestOnlyPeers;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.raft.StartOptions;
import dev.kvorum.kvnode.shard.hosting.ReplicaOpener;
import dev.kvorum.kvnode.shard.machine.MetaMachine;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.replica.background.TestQueues;
import dev.kvorum.kvnode.shard.replica.context.ComparisonListener;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A coordinator beside the only replica of meta, and other nodes without replicas. */
class OperationCoordinatorTest {

  private static final long SELF = 100;
  private static final long NEWCOMER = 101;
  private static final long MILLI = 1_000_000;
  private static final ClusterState FORMED =
      ClusterMap.initialState(
          new BootstrapRecord(
              BootstrapRecord.FORMAT,
              new UUID(1, 2),
              List.of(new BootstrapRecord.Member(0, SELF, "h:1")),
              1,
              1,
              EngineKind.MEMORY));

  private final ManualClock clock = new ManualClock();
  private final ClusterMap map = new ClusterMap();
  private final LocalShards local = new LocalShards(clock, () -> true);
  private final NodeReporter nodeReporter = new NodeReporter(local, Set::of, () -> false);
  private final OperationCoordinator operationCoordinator =
      new OperationCoordinator(
          new NodeContext(SELF, map, local, new Answering(), clock),
          nodeReporter,
          BalancerLimits.DEFAULT);
  private Wal wal;
  private RaftReplica meta;

  private static final class ManualClock implements Clock {
    private long nanos = MILLI;
    private long aheadMillis;

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return nanos / MILLI + aheadMillis;
    }
  }

  /** Every other node answers at once that it has no replicas. */
  private static final class Answering implements RequestOnlyPeers {
    @Override
    public PendingRequest request(long node, byte[] payload, PeerResponseHandler handler) {
      var report =
          new NodeReport(
              false,
              List.of(),
              Map.of(),
              NodeReport.Traffic.NONE,
              List.of(),
              false,
              NodeCapacity.UNKNOWN,
              List.of(),
              List.of());
      handler.answered(new PeerResponse.Replied(MetaJson.encode(report)));
      return () -> {};
    }
  }

  @BeforeEach
  void open() throws IOException {
    map.update(FORMED);
    var disk = new SimDisk(1);
    wal = Wal.open(disk, new WalOptions(16 << 10, 8 << 10, 4 << 10, 1, SyncPolicy.ALWAYS));
    var replicaContext =
        new ReplicaContext(
            clock,
            disk,
            wal,
            new Answering(),
            new RoundTrips(),
            map,
            TestQueues.immediate(),
            ReplicaContext.Limits.DEFAULT,
            new MovedBytes(),
            NodePressure.withoutPeers(),
            new EventLog(clock, map),
            ComparisonListener.NONE);
    ShardDescriptor shard = FORMED.shard(ShardDescriptor.META).orElseThrow();
    long replica = shard.replicaOn(SELF).orElseThrow();
    meta =
        new ReplicaOpener(replicaContext, _ -> {}, RaftOptions.DEFAULT)
            .open(
                new ReplicaOpener.Opening(
                    shard,
                    replica,
                    new ReplicaOpener.Origin.Founder(),
                    ReplicaOptions.Keeping.IN_SNAPSHOTS,
                    1,
                    StartOptions.FirstCampaign.AFTER_TIMEOUT),
                new MemoryStore().open(replica),
                (engine, _) -> new MetaMachine(engine, map::update));
    local.add(shard, meta);
  }

  @Test
  void aNodeThatDoesNotLeadMetaCoordinatesNothing() {
    for (int i = 0; i < 3; i++) {
      clock.nanos += 10 * MILLI;
      tick();
    }
    assertFalse(meta.leads());
    assertEquals(Optional.empty(), nodeReporter.clusterView());
  }

  @Test
  void aNewStateIsPlannedFromAtOnceAndNotAtTheNextPeriodicPoll() {
    becomeCoordinator();
    propose(new NodeJoined(NEWCOMER, NodeJoined.NEXT_ORDINAL, 1, "h:2", ""));
    settle();
    assertFalse(view().nodes().containsKey(NEWCOMER));
    tick();
    assertTrue(view().nodes().containsKey(NEWCOMER));
  }

  @Test
  void whileAStepIsOnItsWayNoOtherIsPlannedAndThenAtOnce() {
    becomeCoordinator();
    propose(new NodeJoined(NEWCOMER, NodeJoined.NEXT_ORDINAL, 1, "h:2", ""));
    settle();
    tick();
    hearNewcomer();
    long version = version();
    ObservedCluster then = view();
    for (int i = 0; i < 150; i++) {
      clock.nanos += 10 * MILLI;
      tick();
    }
    assertSame(then, view(), "nothing was planned though time has passed");
    settle();
    assertEquals(version + 1, version());
    assertTrue(metaShard().placeOn(NEWCOMER).isPresent(), "the step was a learner of meta");
    tick();
    assertNotSame(then, view(), "planned anew");
  }

  /** Otherwise a wrong date deletes data that an administrator still wants to bring back. */
  @Test
  void ruleA4_aDroppedKeyspaceAgesByTheTimeThatPassesAndNotByTheDate() {
    becomeCoordinator();
    long id = dropNewKeyspace(5);
    passTwoSeconds();

    clock.aheadMillis = Duration.ofDays(365).toMillis();
    passTwoSeconds();
    assertEquals(5, hoursLeft(id));

    clock.nanos += Duration.ofHours(1).toNanos();
    passTwoSeconds();
    assertEquals(4, hoursLeft(id));
  }

  /** Proposes the steps itself, as the keyspace's shard has no replica here. Returns the id. */
  private long dropNewKeyspace(long hours) {
    long shard = state().next().shard();
    var places = List.of(new KeyspaceCommand.ShardNodes(List.of(SELF)));
    commit(new KeyspaceCommand.Create("orders", EngineKind.MEMORY, places, 0, 0, 0, 1));
    commit(new StepCompleted(shard, state().shard(shard).orElseThrow().epoch(), 1));
    long id = state().keyspace("orders").orElseThrow().id();
    commit(new KeyspaceCommand.Drop(id, hours, 1));
    commit(new KeyspaceStep.Configure(id, List.of(shard)));
    commit(new StepCompleted(shard, state().shard(shard).orElseThrow().epoch(), 1));
    commit(new KeyspaceStep.FreeName(id));
    return id;
  }

  private void commit(MetaCommand command) {
    propose(command);
    settle();
  }

  private ClusterState state() {
    return map.state().orElseThrow();
  }

  private long hoursLeft(long id) {
    return state().keyspaces().stream()
        .filter(keyspace -> keyspace.id() == id)
        .findFirst()
        .orElseThrow()
        .hoursLeft();
  }

  /** Runs the next round of questions and the plan from it, while meta's replica does nothing. */
  private void hearNewcomer() {
    clock.nanos += 1_000 * MILLI;
    tick();
    tick();
    assertTrue(view().nodes().get(NEWCOMER).reachable());
  }

  private void becomeCoordinator() {
    while (!meta.leads()) {
      clock.nanos += 10 * MILLI;
      settle();
    }
    propose(new MetaCommand.Form(FORMED));
    settle();
    passTwoSeconds();
  }

  private void passTwoSeconds() {
    for (int i = 0; i < 200; i++) {
      clock.nanos += 10 * MILLI;
      tick();
      settle();
    }
  }

  private void propose(MetaCommand command) {
    byte[] encoded = MetaJson.encode(command);
    long deadline = clock.nanos + 60_000 * MILLI;
    assertTrue(
        meta.offer(new PendingWrite(encoded, PendingWrite.DiskSpace.FREED, deadline, _ -> {})));
  }

  private void tick() {
    operationCoordinator.tick(clock.nanos);
  }

  /** Meta's replica does all its work. */
  private void settle() {
    boolean busy = true;
    while (busy) {
      busy = meta.doWork() > 0;
      meta.apply();
      busy |= wal.doWork(clock.nanos) > 0;
    }
  }

  private ObservedCluster view() {
    return nodeReporter.clusterView().orElseThrow();
  }

  private long version() {
    return state().version();
  }

  private ShardDescriptor metaShard() {
    return map.shard(ShardDescriptor.META).orElseThrow();
  }
}
