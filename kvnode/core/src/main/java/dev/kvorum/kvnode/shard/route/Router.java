package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.entry.FillPage;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import dev.kvorum.kvnode.shard.route.WriteRequest.Repeat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** Finds the shard of a key and a replica that can serve it, and retries within the deadline. */
public final class Router implements KeyValueStore {

  /** Waiters that have lost their places sleep at most so long until their shard has a leader. */
  private static final long ELECTION_NANOS = Duration.ofSeconds(5).toNanos();

  private final ClusterMap map;
  private final ReplicaSelector replicas;
  private final NodeWriters writers;
  private final NodeWaiters waiters;
  private final Executor threads;
  private final DeadlineWatch watch;
  private final RequestRetry.Shared shared;

  /** For requests that don't count as clients' requests: the node's own, and those of watches. */
  private final RequestRetry.Shared uncounted;

  /**
   * @param stats counts the retries of clients' requests
   * @param threads runs each task on a virtual thread of its own
   * @param runId differs for each start of each node
   */
  public Router(
      NodeContext node,
      LongPredicate isSilent,
      DeadlineWatch watch,
      RetryStats stats,
      Executor threads,
      long runId) {
    map = node.map();
    replicas = new ReplicaSelector(node, isSilent, watch);
    writers = new NodeWriters(map, replicas, runId);
    waiters = new NodeWaiters(runId, node.clock(), threads);
    this.threads = threads;
    this.watch = watch;
    shared =
        new RequestRetry.Shared(
            new ShardOwners(node), new ClusterMapWaiters(map, node.clock()), stats, node.clock());
    uncounted =
        new RequestRetry.Shared(
            shared.owners(), shared.waiters(), new RetryStats(), shared.clock());
  }

  @Override
  public Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos) {
    return writers.write(
        keyspace,
        command,
        sent -> send(keyspace, sent, writeRequest(keyspace, sent), deadlineNanos));
  }

  private WriteRequest writeRequest(String keyspace, Command command) {
    Repeat ifRepeatable = writers.isOwn(command) ? Repeat.IF_LOST : Repeat.IF_LOST_OR_SLOW;
    var request =
        new WriteRequest(
            command,
            command.isRepeatable() ? ifRepeatable : Repeat.NEVER,
            replicas,
            () -> notFound(keyspace));
    request.setPatience(LockPatience.current());
    return request;
  }

  private Outcome.OfWrite send(
      String keyspace, Command command, WriteRequest request, long deadlineNanos) {
    // A node that doesn't know a command halts when it applies it.
    if (!map.allows(command.featureLevel())) {
      return notAllowed(command.featureLevel());
    }
    if (command.hasPut() && map.isFull(keyspace)) {
      return new Outcome.QuotaExceeded();
    }
    Optional<ClusterState> first = map.state();
    // A keyspace that has taken the name meanwhile would not know the write as a repeat.
    BooleanSupplier maySend =
        () -> !request.mayBeApplied() || idOf(keyspace, first).equals(idOf(keyspace, map.state()));
    Outcome.OfWrite outcome =
        RequestRetry.ofKeyWhile(shared, keyspace, command.hash(), maySend)
            .run(request, deadlineNanos);
    return isClosed(keyspace, outcome) ? new Outcome.KeyspaceNotReady() : outcome;
  }

  private static Optional<Long> idOf(String keyspace, Optional<ClusterState> state) {
    return state.flatMap(known -> known.keyspace(keyspace)).map(Keyspace::id);
  }

  @Override
  public OptionalLong groupOf(String keyspace, byte[] key) {
    Optional<ShardDescriptor> shard = map.locate(keyspace, PartitionKey.hash(key));
    return shard.isPresent() ? OptionalLong.of(shard.get().id()) : OptionalLong.empty();
  }

  @Override
  public List<Outcome.OfWrite> writeGroup(String keyspace, WriteGroup group, long deadlineNanos) {
    return writers.writeGroup(keyspace, group, sent -> sendGroup(keyspace, sent, deadlineNanos));
  }

  private List<Outcome.OfWrite> sendGroup(String keyspace, WriteGroup group, long deadlineNanos) {
    WriteRequest request = writeRequest(keyspace, group);
    Outcome.OfWrite outcome = send(keyspace, group, request, deadlineNanos);
    if (!(outcome instanceof Outcome.GroupWritten(List<Outcome> writes))) {
      return Collections.nCopies(group.writes().size(), outcome);
    }
    List<Command.Write> leftOut = new ArrayList<>();
    for (int i = 0; i < writes.size(); i++) {
      if (writes.get(i) instanceof Outcome.NotDone) {
        leftOut.add(group.writes().get(i));
      }
    }
    Iterator<Outcome.OfWrite> others =
        leftOut.isEmpty()
            ? Collections.emptyIterator()
            : request
                .patience()
                .during(
                    () ->
                        sendGroup(keyspace, new WriteGroup(leftOut, group.writer()), deadlineNanos))
                .iterator();
    List<Outcome.OfWrite> outcomes = new ArrayList<>(writes.size());
    for (Outcome each : writes) {
      outcomes.add(
          inDoubt(request, each instanceof Outcome.OfWrite written ? written : others.next()));
    }
    return outcomes;
  }

  /** A lost attempt of the group may have applied a write that is refused now, or has moved. */
  private static Outcome.OfWrite inDoubt(WriteRequest request, Outcome.OfWrite outcome) {
    return request.isRefusedRepeat(outcome) ? new Outcome.Unknown() : outcome;
  }

  @Override
  public Outcome.OfRead read(
      String keyspace, byte[] key, Consistency consistency, long deadlineNanos) {
    Outcome.OfRead outcome = readKey(shared, keyspace, key, consistency, deadlineNanos);
    return isClosed(keyspace, outcome) ? new Outcome.KeyspaceNotReady() : outcome;
  }

  private Outcome.OfRead readKey(
      RequestRetry.Shared retries,
      String keyspace,
      byte[] key,
      Consistency consistency,
      long deadlineNanos) {
    return read(
        retries,
        keyspace,
        PartitionKey.hash(key),
        (replica, until) -> replica.read(key, consistency, until),
        deadlineNanos);
  }

  private Outcome.OfRead read(
      RequestRetry.Shared retries,
      String keyspace,
      int hash,
      ReadRequest.Read read,
      long deadlineNanos) {
    return RequestRetry.ofKey(retries, keyspace, hash)
        .run(new ReadRequest(read, replicas, () -> notFound(keyspace)), deadlineNanos);
  }

  /**
   * The positions of the writes that need no room for a record; none if the shard doesn't answer.
   */
  public BitSet recordedWrites(String keyspace, RecordLookup lookup, long deadlineNanos) {
    return find(keyspace, lookup, deadlineNanos) instanceof Outcome.Found found
        ? BitSet.valueOf(found.value())
        : new BitSet();
  }

  private Outcome.OfRead find(String keyspace, RecordLookup lookup, long deadlineNanos) {
    return read(
        uncounted,
        keyspace,
        lookup.hash(),
        (replica, until) -> replica.find(lookup, until),
        deadlineNanos);
  }

  @Override
  public List<Outcome.OfRead> readGroup(String keyspace, ReadGroup group, long deadlineNanos) {
    List<Outcome.OfRead> outcomes =
        RequestRetry.ofKey(shared, keyspace, PartitionKey.hash(group.keys().getFirst()))
            .run(new ReadGroupRequest(group, replicas, () -> notFound(keyspace)), deadlineNanos);
    // The link may have had no room for a large first value, and still have some for small ones.
    if (group.keys().size() > 1 && outcomes.getFirst().equals(new Outcome.Busy(Limit.PEER_QUEUE))) {
      return List.of();
    }
    return outcomes.getFirst() instanceof Outcome.Refusal why && !(why instanceof Outcome.Locked)
        ? Collections.nCopies(
            group.keys().size(), isClosed(keyspace, why) ? new Outcome.KeyspaceNotReady() : why)
        : outcomes;
  }

  /** Whether nobody served a request because its keyspace is being dropped or restored. */
  public boolean isClosed(String keyspace, Outcome outcome) {
    return outcome instanceof Outcome.NoLeader
        && map.state().filter(state -> state.isClosed(keyspace)).isPresent();
  }

  @Override
  public Outcome.OfWrite deleteKeys(String keyspace, DeleteKeys command, long deadlineNanos) {
    if (!map.allows(FeatureLevel.DELETIONS_IN_SHARDS)) {
      return notAllowed(FeatureLevel.DELETIONS_IN_SHARDS);
    }
    var request =
        new WriteRequest(
            command::encode,
            PendingWrite.DiskSpace.FREED,
            Repeat.NEVER,
            replicas,
            () -> notFound(keyspace));
    request.setPatience(LockPatience.SHORT);
    return RequestRetry.ofKey(shared, keyspace, (int) command.hashes().from())
        .run(request, deadlineNanos);
  }

  @Override
  public ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos) {
    var page =
        new PageRequest(shared.owners(), replicas, threads, request, () -> notFound(keyspace));
    return RequestRetry.of(shared, () -> shards(keyspace)).run(page, deadlineNanos);
  }

  @Override
  public ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos) {
    ChangesResult result =
        RequestRetry.ofKey(uncounted, keyspace, (int) request.range().from())
            .run(new ChangesRead(request, replicas, () -> notFound(keyspace)), deadlineNanos);
    return result instanceof ChangesResult.Refused(Outcome.Refusal why) && isClosed(keyspace, why)
        ? new ChangesResult.Refused(new Outcome.KeyspaceNotReady())
        : result;
  }

  @Override
  public JoinResult join(
      String keyspace,
      Awaited awaited,
      Optional<RecordLookup> repeat,
      long endNanos,
      long deadlineNanos) {
    if (!map.allows(FeatureLevel.WAITS)) {
      return new JoinResult.Refused(notAllowed(FeatureLevel.WAITS));
    }
    LinePlace place = waiters.newPlace(awaited);
    var request =
        new JoinRequest(
            waiters,
            place,
            endNanos,
            replicas,
            () -> awaitLeader(keyspace, awaited.key()),
            () -> notFound(keyspace));
    Optional<Outcome.Refusal> refusal;
    try {
      refusal =
          RequestRetry.ofKey(shared, keyspace, PartitionKey.hash(awaited.key()))
              .run(request, deadlineNanos)
              .or(
                  () ->
                      repeat.flatMap(
                          lookup -> callIfRepeat(keyspace, place, lookup, deadlineNanos)));
    } catch (Throwable failed) {
      place.close();
      throw failed;
    }
    if (refusal.isEmpty()) {
      return place;
    }
    place.close();
    return new JoinResult.Refused(
        isClosed(keyspace, refusal.get()) ? new Outcome.KeyspaceNotReady() : refusal.get());
  }

  /** Returns a refusal if the shard doesn't tell whether the put is a repeat. */
  private Optional<Outcome.Refusal> callIfRepeat(
      String keyspace, LinePlace place, RecordLookup lookup, long deadlineNanos) {
    if (place.isCalled()) {
      return Optional.empty();
    }
    Outcome.OfRead records = find(keyspace, lookup, deadlineNanos);
    if (records instanceof Outcome.Found found && found.value().length > 0) {
      place.call();
    }
    return records instanceof Outcome.Refusal why ? Optional.of(why) : Optional.empty();
  }

  private void awaitLeader(String keyspace, byte[] key) {
    long deadlineNanos = shared.clock().nanos() + ELECTION_NANOS;
    var _ = readKey(uncounted, keyspace, key, Consistency.LINEARIZABLE, deadlineNanos);
  }

  @Override
  public Optional<KeyspaceLayout> layout(String keyspace) {
    List<HashRange> ranges =
        shared.owners().shards(keyspace).stream().map(ShardDescriptor::range).toList();
    return map.state()
        .flatMap(
            state ->
                state
                    .keyspace(keyspace)
                    .map(found -> state.clusterId().getLeastSignificantBits() + found.id()))
        .map(id -> new KeyspaceLayout(id, ranges))
        .filter(layout -> !layout.shards().isEmpty());
  }

  /**
   * Sends a step of a transaction to the shard of its hash, and repeats it until it is answered.
   * Returns at once.
   *
   * @param result is called once, on any thread; must not block
   */
  public void send(
      long keyspace, TransactionStep step, long deadlineNanos, Consumer<StepResult> result) {
    sendWhile(() -> true, keyspace, step, deadlineNanos, Optional.empty(), result);
  }

  public void sendWhile(
      BooleanSupplier maySend,
      long keyspace,
      TransactionStep step,
      long deadlineNanos,
      Optional<RequestTrace> trace,
      Consumer<StepResult> result) {
    if (!map.allows(step.featureLevel())) {
      result.accept(new StepResult(notAllowed(step.featureLevel()), false));
      return;
    }
    var request =
        new WriteRequest(
            () -> StepCodec.encode(step),
            PendingWrite.DiskSpace.of(step),
            repeatOf(step),
            replicas,
            Outcome.KeyspaceNotReady::new);
    RequestRetry<ShardDescriptor> retry =
        RequestRetry.ofKeyWhile(
            step instanceof TransactionStep.Decide ? shared : uncounted,
            keyspace,
            step.hash(),
            maySend);
    new StepSender(retry, request, watch, deadlineNanos, trace, result).send();
  }

  private static Repeat repeatOf(TransactionStep step) {
    return switch (step) {
      // Only the first copy returns what it has read.
      case TransactionStep.Decide _
          when step.operations().stream().anyMatch(Transaction.Get.class::isInstance) ->
          Repeat.IF_LOST;
      // Younger attempts would take its keys between two copies.
      case TransactionStep.Prepare prepare when prepare.attempt().waitsByAge() -> Repeat.IF_LOST;
      default -> Repeat.IF_LOST_OR_SLOW;
    };
  }

  /**
   * Holds until the shard of a hash is fenced. A node may miss that map, so it also ends when the
   * keyspace's versions jump.
   */
  public BooleanSupplier untilFenced(long keyspace, int hash) {
    Optional<Long> first = versionsAbove(keyspace);
    return () ->
        map.locate(keyspace, hash).filter(shard -> shard.phase().isFenced()).isEmpty()
            && versionsAbove(keyspace).equals(first);
  }

  private Optional<Long> versionsAbove(long keyspace) {
    return map.keyspace(keyspace).map(found -> found.settings().versionsAbove());
  }

  /** Changes the cluster's state, by the leader of meta. */
  public Outcome.OfWrite change(MetaCommand command, long deadlineNanos) {
    if (!map.allows(command.featureLevel())) {
      return notAllowed(command.featureLevel());
    }
    var request =
        new WriteRequest(
            () -> MetaJson.encode(command),
            PendingWrite.DiskSpace.FREED,
            Repeat.NEVER,
            replicas,
            Outcome.NotAMember::new);
    return RequestRetry.of(
            uncounted, () -> map.state().flatMap(state -> state.shard(ShardDescriptor.META)))
        .run(request, deadlineNanos);
  }

  /** Stores rows of a backup in a loading shard, which must own all of them. */
  public Outcome.OfWrite load(long shard, List<BackupRow> rows, long deadlineNanos) {
    return sendToShard(
        shard, () -> CommandCodec.load(rows), PendingWrite.DiskSpace.USED, deadlineNanos);
  }

  /** Changes a shard of a standby, which must own all keys of the entry. */
  public Outcome.OfWrite send(long shard, StandbyEntry entry, long deadlineNanos) {
    // A promotion must be possible on a full disk, and settling frees as much as it takes.
    var space =
        entry instanceof StandbyEntry.Settle
            ? PendingWrite.DiskSpace.FREED
            : PendingWrite.DiskSpace.USED;
    return map.allows(FeatureLevel.STANDBYS)
        ? sendToShard(shard, entry::encode, space, deadlineNanos)
        : notAllowed(FeatureLevel.STANDBYS);
  }

  /** Stores an encoded {@link FillPage} in the successor of a fenced shard. */
  public Outcome.OfWrite fill(long shard, byte[] page, long deadlineNanos) {
    return sendToShard(shard, page::clone, PendingWrite.DiskSpace.USED, deadlineNanos);
  }

  /** Counts or dismisses the undecided outages of a shard. */
  public Outcome.OfWrite decide(long shard, TimeCommand.Decision decision, long deadlineNanos) {
    return sendToShard(shard, decision::encode, PendingWrite.DiskSpace.FREED, deadlineNanos);
  }

  /** For a command that does no harm if it is applied twice. */
  private Outcome.OfWrite sendToShard(
      long shard, Supplier<byte[]> command, PendingWrite.DiskSpace diskSpace, long deadlineNanos) {
    if (!map.allows(FeatureLevel.OLDEST)) {
      return notAllowed(FeatureLevel.OLDEST);
    }
    var request =
        new WriteRequest(
            command, diskSpace, Repeat.IF_LOST_OR_SLOW, replicas, Outcome.NoSuchKeyspace::new);
    return RequestRetry.of(uncounted, () -> map.shard(shard)).run(request, deadlineNanos);
  }

  private Optional<List<ShardDescriptor>> shards(String keyspace) {
    return Optional.of(shared.owners().shards(keyspace)).filter(found -> !found.isEmpty());
  }

  private Outcome.Refusal notAllowed(int featureLevel) {
    if (map.state().isEmpty() || map.isBelowFloor()) {
      return new Outcome.NotAMember();
    }
    // The cluster rises to the floor by itself, and a node soon prepares for the cluster's level.
    return featureLevel == FeatureLevel.OLDEST || map.isUsed(featureLevel)
        ? new Outcome.Busy(Limit.FEATURE_LEVEL)
        : new Outcome.FeatureNotEnabled();
  }

  /** The retry state that all requests of clients share, whichever replicas they go to. */
  public RequestRetry.Shared retries() {
    return shared;
  }

  /**
   * The outcome where the map has no shard for a key. A node that belongs to no cluster yet can't
   * know its keyspaces.
   */
  public Outcome.Refusal notFound(String keyspace) {
    return map.state()
        .<Outcome.Refusal>map(
            state ->
                servesSoon(state, keyspace)
                    ? new Outcome.KeyspaceNotReady()
                    : new Outcome.NoSuchKeyspace())
        .orElseGet(Outcome.NotAMember::new);
  }

  /** Whether a keyspace is being created, restored, replaced, opened or switched. */
  private static boolean servesSoon(ClusterState state, String keyspace) {
    return state.hasNeverServed(keyspace)
        || state.successor(keyspace).isPresent()
        || state.isServedElsewhere(keyspace)
        || state.keyspace(keyspace).filter(found -> found.settings().isOpen()).isPresent();
  }
}
