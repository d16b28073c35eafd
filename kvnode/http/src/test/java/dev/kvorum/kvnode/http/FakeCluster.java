package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.NodeReport.Traffic;
import dev.kvorum.kvnode.control.NodeReporter;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.control.OutageRequests;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.http.overview.FakeOverviewSource;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.MemberCommand.AddLearner;
import dev.kvorum.kvnode.meta.MemberCommand.Leave;
import dev.kvorum.kvnode.meta.MemberCommand.Promote;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.Operation.Move;
import dev.kvorum.kvnode.meta.OperationCommand.Finish;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.StepCompleted;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.BootstrapRecord.Member;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.DifferingKey;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.NodeControl.SafeToStop;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A cluster of four nodes whose meta commits everything at once. Shard 1 has replicas on all nodes
 * but the last, and shard 2 on all but the first.
 */
public final class FakeCluster {

  static final long FIRST = 7;
  static final long LAST = 102;

  public static final long NOW_MILLIS = 1_700_000_000_000L;

  public final FakeOverviewSource overview = new FakeOverviewSource();
  final FakeBackups backups = new FakeBackups();
  public final ClusterMap map = new ClusterMap();
  public final NodeReporter reporter =
      new NodeReporter(
          new LocalShards(Clock.SYSTEM, () -> true),
          Set::of,
          () -> false,
          () -> 0,
          _ -> new Traffic(1000, 12, 3, 40, 4096));
  volatile Optional<ObservedCluster> observed = Optional.empty();
  volatile Supplier<Optional<ObservedCluster>> clusterView = () -> observed;
  volatile SafeToStop judged = new SafeToStop(true, List.of());

  public final FakeFeatureLevels levels = new FakeFeatureLevels();

  /** How the shards answer a decision on outages. */
  public volatile OutageRequests.Sender decisions = (_, _, _) -> new Outcome.Replaced(1);

  /** The nodes that confirm no state. */
  public volatile List<NodeInfo> silent = List.of();

  /** The nodes that were asked to confirm a state while they were still members. */
  final List<Long> askedToConfirm = new CopyOnWriteArrayList<>();

  /** If set, the outcome of the next commands, which then change nothing. */
  volatile Optional<Outcome.OfWrite> forcedOutcome = Optional.empty();

  /** The changes that others make before this node learns of a command. */
  volatile UnaryOperator<ClusterState> afterCommit = state -> state;

  /** The delay until this node learns of a committed command. */
  volatile Duration learnDelay = Duration.ZERO;

  /** How many times faster than real time the control's clock runs. */
  volatile int clockSpeed = 1;

  /** The date that the majority of the nodes has. */
  public volatile LongSupplier date = () -> NOW_MILLIS;

  public volatile List<Long> conflictingDates = List.of();

  volatile boolean isDateChecked = true;

  private final long begun = System.nanoTime();

  private Optional<ClusterState> committed;

  final ClusterControl control =
      new ClusterControl(
          map,
          new ClusterControl.RemoteCalls(
              (command, _) -> change(command),
              () -> clusterView.get(),
              (_, _) -> judged,
              levels,
              (_, asked) -> confirm(asked),
              backups,
              new OutageRequests(
                  map,
                  (shard, decision, deadline) -> decisions.send(shard, decision, deadline),
                  Clock.SYSTEM,
                  Runnable::run),
              overview),
          reporter,
          new Clock() {
            @Override
            public long nanos() {
              return begun + (System.nanoTime() - begun) * clockSpeed;
            }

            @Override
            public long wallMillis() {
              return conflictingDates.isEmpty() ? date.getAsLong() : conflictingDates.getFirst();
            }

            @Override
            public long ownWallMillis() {
              return date.getAsLong();
            }

            @Override
            public List<Long> conflictingDates() {
              return conflictingDates;
            }
          },
          () -> isDateChecked,
          Optional.empty());

  private List<NodeInfo> confirm(List<NodeInfo> asked) {
    asked.stream()
        .map(NodeInfo::id)
        .filter(id -> state().node(id).isPresent())
        .forEach(askedToConfirm::add);
    return silent;
  }

  /** Completes a move, as the balancer and the shard would. */
  public void carryOut(Move move, OperationImpact operationImpact) {
    long shard = move.shard();
    step(shard, new AddLearner(shard, epoch(shard), move.to(), NOW_MILLIS + 10));
    step(shard, new Promote(shard, epoch(shard), replica(shard, move.to()), NOW_MILLIS + 30));
    step(shard, new Leave(shard, epoch(shard), replica(shard, move.from()), NOW_MILLIS + 40));
    change(new Finish(move.id(), operationImpact, NOW_MILLIS + 50));
  }

  /** Gives the shards of a keyspace as many voters as its replication factor asks for. */
  public void replicate(String keyspace) {
    int wanted = state().keyspace(keyspace).orElseThrow().replicationFactor();
    for (ShardDescriptor before : state().shardsOf(keyspace)) {
      long shard = before.id();
      for (long node : before.votingNodes().stream().skip(wanted).toList()) {
        step(shard, new Leave(shard, epoch(shard), replica(shard, node), NOW_MILLIS));
      }
      List<Long> added =
          state().nodes().stream()
              .map(NodeInfo::id)
              .filter(node -> before.replicaOn(node).isEmpty())
              .limit(Math.max(0, wanted - before.voters().size()))
              .toList();
      for (long node : added) {
        step(shard, new AddLearner(shard, epoch(shard), node, NOW_MILLIS));
        step(shard, new Promote(shard, epoch(shard), replica(shard, node), NOW_MILLIS));
      }
    }
  }

  /** Ends a comparison of a shard a minute ago. Suspects differ in two keys. */
  public void compared(long shard, Long... suspectNodes) {
    List<DifferingKey> keys =
        List.of(
            DifferingKey.of("value", "orders/17".getBytes(StandardCharsets.UTF_8)),
            DifferingKey.of("expiry", new byte[] {-1}));
    change(
        new ComparisonCommand.Compared(
            attempt(shard),
            NOW_MILLIS - 60_000,
            Stream.of(suspectNodes).map(node -> replica(shard, node)).toList(),
            suspectNodes.length == 0 ? List.of() : keys));
  }

  public void notCompared(long shard, String why) {
    change(new ComparisonCommand.Failed(attempt(shard), NOW_MILLIS, why));
  }

  private ComparisonCommand.Attempt attempt(long shard) {
    return ComparisonCommand.Attempt.of(state(), state().shard(shard).orElseThrow());
  }

  private void step(long shard, MetaCommand command) {
    change(command);
    change(new StepCompleted(shard, epoch(shard), NOW_MILLIS));
  }

  private long epoch(long shard) {
    return state().shard(shard).orElseThrow().epoch();
  }

  private long replica(long shard, long node) {
    return state().shard(shard).orElseThrow().replicaOn(node).orElseThrow();
  }

  FakeCluster() {
    map.update(
        ClusterMap.initialState(
            new BootstrapRecord(
                BootstrapRecord.FORMAT,
                new UUID(1, 2),
                List.of(
                    new Member(0, FIRST, "127.0.0.1:7081"),
                    new Member(1, FakeNode.BIG_ID, "127.0.0.1:7082"),
                    new Member(2, 101, "127.0.0.1:7083"),
                    new Member(3, LAST, "127.0.0.1:7084")),
                2,
                3,
                EngineKind.ROCKSDB)));
    committed = map.state();
  }

  public ClusterState state() {
    return map.state().orElseThrow();
  }

  public synchronized Outcome.OfWrite change(MetaCommand command) {
    if (forcedOutcome.isPresent()) {
      return forcedOutcome.get();
    }
    committed = command.applyTo(committed).map(FakeCluster::withSettledKeyspaces).map(afterCommit);
    ClusterState now = committed.orElseThrow();
    if (learnDelay.isZero()) {
      map.update(now);
    } else {
      Thread.startVirtualThread(() -> hear(now));
    }
    return new Outcome.Replaced(now.version());
  }

  /** Carries out what keyspaces want of their shards, as the balancer and the shards would. */
  private static ClusterState withSettledKeyspaces(ClusterState state) {
    ClusterState now = withConfiguredShards(state);
    for (Keyspace keyspace : state.keyspaces()) {
      now = new KeyspaceStep.TakeName(keyspace.id(), NOW_MILLIS).next(now);
    }
    return withConfiguredShards(now);
  }

  private static ClusterState withConfiguredShards(ClusterState state) {
    ClusterState now = state;
    for (Keyspace keyspace : state.keyspaces()) {
      List<Long> shards = state.shards().stream().map(ShardDescriptor::id).toList();
      now = new KeyspaceStep.Configure(keyspace.id(), shards).next(now);
      for (ShardDescriptor shard : now.shards()) {
        if (shard.change() instanceof ShardChange.Configure) {
          now = new StepCompleted(shard.id(), shard.epoch(), NOW_MILLIS).next(now);
        }
      }
      now = new KeyspaceStep.FreeName(keyspace.id()).next(now);
    }
    return now;
  }

  private void hear(ClusterState news) {
    try {
      Thread.sleep(learnDelay);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    map.update(news);
  }
}
