package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.shard.route.RequestRetry;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.Scanner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The keys of leaderless keyspaces. This node asks the replicas of a key itself. It refuses
 * whatever needs an order of writes: conditions, request ids, a TTL, adds, atomic batches and
 * watches.
 */
public final class LeaderlessStore implements KeyValueStore {

  private final CoordinatorContext context;
  private final ClusterMap map;
  private final Router router;
  private final Scanner scanner;

  /**
   * @param router knows which shard has a key, as for all keyspaces
   * @param threads runs each task on a virtual thread of its own
   */
  public LeaderlessStore(CoordinatorContext context, Router router, Executor threads) {
    this.context = context;
    map = context.node().map();
    this.router = router;
    scanner = new Scanner(threads);
  }

  @Override
  public Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos) {
    return command instanceof Command.Write write
        ? write(keyspace, write, ConsistencyLevel.QUORUM, deadlineNanos)
        : new Outcome.NeedsRaft(keyspace);
  }

  @Override
  public Outcome.OfWrite writeToOne(String keyspace, Command.Write command, long deadlineNanos) {
    return write(keyspace, command, ConsistencyLevel.ONE, deadlineNanos);
  }

  private Outcome.OfWrite write(
      String keyspace, Command.Write command, ConsistencyLevel level, long deadlineNanos) {
    return refusal(keyspace, command)
        .orElseGet(() -> store(keyspace, List.of(command), level, deadlineNanos).getFirst());
  }

  /** Empty if the write is for the replicas to judge. */
  private Optional<Outcome.OfWrite> refusal(String keyspace, Command.Write command) {
    if (needsRaft(command)) {
      return Optional.of(new Outcome.NeedsRaft(keyspace));
    }
    return command instanceof Command.Put && map.isFull(keyspace)
        ? Optional.of(new Outcome.QuotaExceeded())
        : Optional.empty();
  }

  private static boolean needsRaft(Command.Write command) {
    return !(command.condition() instanceof Condition.Always)
        || command.requestId().isPresent()
        || switch (command) {
          case Command.Put put -> put.ttlMillis().orElse(0) != 0;
          case Command.Delete _ -> false;
          case Command.Touch _, Command.Add _ -> true;
        };
  }

  private List<Outcome.OfWrite> store(
      String keyspace, List<Command.Write> writes, ConsistencyLevel level, long deadlineNanos) {
    if (writes.isEmpty()) {
      return List.of();
    }
    var request = new QuorumWrite(context, writes, level, withoutShard(keyspace));
    Outcome.OfWrite outcome = ofKey(keyspace, writes.getFirst().key()).run(request, deadlineNanos);
    return outcome instanceof Outcome.GroupWritten(List<Outcome> stored)
        ? stored.stream().map(Outcome.OfWrite.class::cast).toList()
        : Collections.nCopies(writes.size(), outcome);
  }

  /** Stores rows of a backup in a loading shard, which must own all of them. */
  public Outcome.OfWrite load(long shard, List<BackupRow> rows, long deadlineNanos) {
    return RequestRetry.of(
            router.retries(), () -> map.shard(shard).filter(found -> found.settings().loading()))
        .run(new QuorumLoad(context, rows), deadlineNanos);
  }

  private RequestRetry<ShardDescriptor> ofKey(String keyspace, byte[] key) {
    return RequestRetry.ofOpenKey(router.retries(), keyspace, PartitionKey.hash(key));
  }

  /**
   * None once the keyspace is to be dropped. Its replicas can't refuse requests in that epoch, as
   * they still compare their keys, so no node sends any (rule A2).
   */
  private List<ShardDescriptor> shards(String keyspace) {
    List<ShardDescriptor> shards = map.shardsOf(keyspace);
    return shards.stream().allMatch(shard -> shard.settings().isOpen()) ? shards : List.of();
  }

  private Supplier<Outcome.Refusal> withoutShard(String keyspace) {
    return () -> router.notFound(keyspace);
  }

  @Override
  public OptionalLong groupOf(String keyspace, byte[] key) {
    return router.groupOf(keyspace, key);
  }

  @Override
  public List<Outcome.OfWrite> writeGroup(String keyspace, WriteGroup group, long deadlineNanos) {
    List<Command.Write> writes = group.writes();
    if (group.writer().isPresent()) {
      return Collections.nCopies(writes.size(), new Outcome.NeedsRaft(keyspace));
    }
    List<Optional<Outcome.OfWrite>> refusals =
        writes.stream().map(each -> refusal(keyspace, each)).toList();
    List<Command.Write> accepted =
        IntStream.range(0, writes.size())
            .filter(i -> refusals.get(i).isEmpty())
            .mapToObj(writes::get)
            .toList();
    Iterator<Outcome.OfWrite> outcomes =
        store(keyspace, accepted, ConsistencyLevel.QUORUM, deadlineNanos).iterator();
    return refusals.stream().map(refusal -> refusal.orElseGet(outcomes::next)).toList();
  }

  @Override
  public Outcome.OfRead read(
      String keyspace, byte[] key, Consistency consistency, long deadlineNanos) {
    return switch (levelOf(consistency)) {
      case ONE ->
          ofKey(keyspace, key)
              .run(
                  new SingleRead(context, key, withoutShard(keyspace), new ReachedLimit()),
                  deadlineNanos);
      case QUORUM -> readAtMajority(keyspace, ReadGroup.of(key), deadlineNanos).getFirst();
    };
  }

  /**
   * Reads a repeated key once. Otherwise a repair could give its first read a newer value than its
   * second one has got.
   */
  @Override
  public List<Outcome.OfRead> readGroup(String keyspace, ReadGroup group, long deadlineNanos) {
    List<byte[]> keys =
        group.keys().stream().map(ByteBuffer::wrap).distinct().map(ByteBuffer::array).toList();
    Map<ByteBuffer, Outcome.OfRead> byKey = new HashMap<>();
    for (Outcome.OfRead outcome :
        readAtMajority(keyspace, new ReadGroup(keys, group.bytesMax()), deadlineNanos)) {
      byKey.put(ByteBuffer.wrap(keys.get(byKey.size())), outcome);
    }
    List<Outcome.OfRead> outcomes = new ArrayList<>(group.keys().size());
    long bytes = 0;
    for (byte[] key : group.keys()) {
      Outcome.OfRead outcome = byKey.get(ByteBuffer.wrap(key));
      bytes += outcome instanceof Outcome.Found found ? found.value().length : 0;
      if (outcome == null || bytes > group.bytesMax()) {
        break;
      }
      outcomes.add(outcome);
    }
    return outcomes;
  }

  private List<Outcome.OfRead> readAtMajority(
      String keyspace, ReadGroup group, long deadlineNanos) {
    return ofKey(keyspace, group.keys().getFirst())
        .run(new QuorumRead(context, group, withoutShard(keyspace)), deadlineNanos);
  }

  private static ConsistencyLevel levelOf(Consistency consistency) {
    return Consistency.isOfOneReplica(consistency) ? ConsistencyLevel.ONE : ConsistencyLevel.QUORUM;
  }

  @Override
  public ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos) {
    return scan(() -> shards(keyspace), withoutShard(keyspace), request, deadlineNanos);
  }

  /**
   * For a reader of many pages, which must not go on in another keyspace that takes the name. It
   * gets {@link Outcome.NoSuchKeyspace} unless the keyspace is leaderless and no shard is closed.
   */
  public ScanResult scanById(long keyspace, ScanRequest request, long deadlineNanos) {
    return scan(
        () -> map.state().flatMap(state -> shardsById(state, keyspace)).orElse(List.of()),
        Outcome.NoSuchKeyspace::new,
        request,
        deadlineNanos);
  }

  private static Optional<List<ShardDescriptor>> shardsById(ClusterState state, long keyspace) {
    return state
        .keyspace(keyspace)
        .filter(Keyspace::isLeaderless)
        .map(found -> state.shardsOf(found.name()))
        .filter(shards -> shards.stream().noneMatch(shard -> shard.settings().closed()));
  }

  private ScanResult scan(
      Supplier<List<ShardDescriptor>> shards,
      Supplier<Outcome.Refusal> withoutKeyspace,
      ScanRequest request,
      long deadlineNanos) {
    var page =
        new LeaderlessScan(
            context,
            scanner,
            request,
            levelOf(request.consistency()),
            withoutKeyspace,
            new ReachedLimit());
    return RequestRetry.of(
            router.retries(), () -> Optional.of(shards.get()).filter(found -> !found.isEmpty()))
        .run(page, deadlineNanos);
  }

  @Override
  public ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos) {
    return new ChangesResult.Refused(new Outcome.NeedsRaft(keyspace));
  }

  @Override
  public Optional<KeyspaceLayout> layout(String keyspace) {
    return router.layout(keyspace);
  }
}
