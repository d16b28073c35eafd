package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.admission.WriteStage.Write;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.leaderless.KeyspaceStores;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import dev.kvorum.kvnode.shard.route.JoinResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Leads the reads and writes of clients through the last stages of admission. Any thread. */
public final class AdmittingStore implements KeyValueStore {

  private static final int SHARED_DELETION_ROWS_MAX = 256;

  private final KeyspaceStores stores;
  private final Clock clock;
  private final Sharing sharing;
  private final LargeWrites largeWrites;
  private final ShardWrites shardWrites;
  private final UserRetryRecords retryRecords;
  private final BusyRetries retries;

  /** In the order in which a write passes them. */
  private final List<WriteStage> writeStages;

  public AdmittingStore(
      KeyspaceStores stores,
      NodeContext node,
      Router router,
      NodePressure pressure,
      HeapBudget heap) {
    this.stores = stores;
    clock = node.clock();

    sharing = new Sharing(clock.nanos());
    largeWrites =
        new LargeWrites(sharing, new RewrittenValues(this::readFromAnyReplica), heap, clock);
    shardWrites = new ShardWrites(sharing, node.map(), node.local()::backlog, heap, clock);
    retryRecords = new UserRetryRecords(node.map(), router, pressure, heap, clock);
    retries = new BusyRetries(heap, clock);
    writeStages = List.of(largeWrites, shardWrites, retryRecords, retries);
  }

  /** The entry stages of this node use it too. */
  public Sharing sharing() {
    return sharing;
  }

  /** For one thread. */
  public void tick(long nowNanos) {
    largeWrites.tick(nowNanos);
    retryRecords.tick(nowNanos);
    if (sharing.endPeriodIfDue(nowNanos)) {
      shardWrites.forgetUnusedLimits();
    }
  }

  @Override
  public Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos) {
    Command needed = command instanceof Transaction given ? given.withoutNeedlessId() : command;
    return passStages(
            0,
            begin(keyspace, needed, deadlineNanos),
            write -> List.of(stores.write(keyspace, needed, deadlineNanos, write.waitUntilNanos())))
        .getFirst();
  }

  @Override
  public Outcome.OfWrite writeToOne(String keyspace, Command.Write command, long deadlineNanos) {
    return passStages(
            0,
            begin(keyspace, command, deadlineNanos),
            _ -> List.of(stores.known(keyspace).writeToOne(keyspace, command, deadlineNanos)))
        .getFirst();
  }

  @Override
  public List<Outcome.OfWrite> writeGroup(String keyspace, WriteGroup group, long deadlineNanos) {
    return passStages(
        0,
        begin(keyspace, group, deadlineNanos),
        // A stage may have taken some writes out of the group.
        write ->
            stores
                .known(keyspace)
                .writeGroup(keyspace, (WriteGroup) write.command(), deadlineNanos));
  }

  private Write begin(String keyspace, Command command, long deadlineNanos) {
    var _ = storeOf(keyspace); // The stages need a map that has the keyspace.
    return new Write(
        keyspace, command, deadlineNanos, WaitBudget.current(clock).untilNanos(deadlineNanos));
  }

  /** A skipped stage adds no frame to the stack, which each wait of a virtual thread copies. */
  private List<Outcome.OfWrite> passStages(
      int first, Write write, Function<Write, List<Outcome.OfWrite>> send) {
    for (int i = first; i < writeStages.size(); i++) {
      if (writeStages.get(i).counts(write)) {
        int next = i + 1;
        return writeStages.get(i).admit(write, admitted -> passStages(next, admitted, send));
      }
    }
    return send.apply(write);
  }

  @Override
  public Outcome.OfRead read(
      String keyspace, byte[] key, Consistency consistency, long deadlineNanos) {
    KeyValueStore store = storeOf(keyspace);
    // The first try is made here, which keeps the stack short.
    return retries.repeatRead(
        store.read(keyspace, key, consistency, deadlineNanos),
        () -> store.read(keyspace, key, consistency, deadlineNanos),
        Outcome.Busy.class::isInstance,
        deadlineNanos);
  }

  @Override
  public List<Outcome.OfRead> readGroup(String keyspace, ReadGroup group, long deadlineNanos) {
    KeyValueStore store = storeOf(keyspace);
    return retries.repeatRead(
        store.readGroup(keyspace, group, deadlineNanos),
        () -> store.readGroup(keyspace, group, deadlineNanos),
        BusyRetries::areAllBusy,
        deadlineNanos);
  }

  @Override
  public Outcome.OfWrite deleteKeys(String keyspace, DeleteKeys command, long deadlineNanos) {
    // A deletion has one command under way in each shard, so short ones hold up no other user.
    int rowsMax =
        sharing.isShared()
            ? Math.min(command.rowsMax(), SHARED_DELETION_ROWS_MAX)
            : command.rowsMax();
    return storeOf(keyspace)
        .deleteKeys(
            keyspace,
            new DeleteKeys(command.hashes(), command.range(), command.upToVersion(), rowsMax),
            deadlineNanos);
  }

  @Override
  public ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos) {
    KeyValueStore store = storeOf(keyspace);
    return retries.repeatRead(
        store.scan(keyspace, request, deadlineNanos),
        () -> store.scan(keyspace, request, deadlineNanos),
        result -> result instanceof ScanResult.Refused(Outcome.Busy _),
        deadlineNanos);
  }

  @Override
  public ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos) {
    return storeOf(keyspace).changes(keyspace, request, deadlineNanos);
  }

  @Override
  public Snapshot snapshot(String keyspace) {
    noteUse();
    return stores.snapshot(keyspace);
  }

  private Outcome.OfRead readFromAnyReplica(String keyspace, byte[] key, long deadlineNanos) {
    return stores
        .known(keyspace)
        .read(keyspace, key, new Consistency.Stale(Optional.empty()), deadlineNanos);
  }

  private KeyValueStore storeOf(String keyspace) {
    noteUse();
    return stores.of(keyspace);
  }

  private void noteUse() {
    sharing.noteUse(Requester.current().tenant().user());
  }

  @Override
  public boolean isLeaderless(String keyspace) {
    return stores.isLeaderless(keyspace);
  }

  @Override
  public OptionalLong groupOf(String keyspace, byte[] key) {
    return stores.known(keyspace).groupOf(keyspace, key);
  }

  @Override
  public JoinResult join(
      String keyspace,
      Awaited awaited,
      Optional<RecordLookup> repeat,
      long endNanos,
      long deadlineNanos) {
    return storeOf(keyspace).join(keyspace, awaited, repeat, endNanos, deadlineNanos);
  }

  @Override
  public Optional<KeyspaceLayout> layout(String keyspace) {
    return stores.raft().layout(keyspace);
  }
}
