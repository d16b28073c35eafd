package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import dev.kvorum.kvnode.shard.route.JoinResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.shard.route.Snapshot;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An in-memory store with one keyspace, {@code default}. It records the last request, and tests can
 * set its outcomes.
 */
public final class FakeStore implements KeyValueStore {

  /** Runs when a request begins to wait. */
  public volatile Runnable onJoin = () -> {};

  public record Row(byte[] value, long version, OptionalLong ttlMillis) {
    public Row(byte[] value, long version) {
      this(value, version, OptionalLong.empty());
    }
  }

  public final NavigableMap<byte[], Row> rows =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

  /** All groups so far. */
  final Queue<WriteGroup> groups = new ConcurrentLinkedQueue<>();

  final Queue<ReadGroup> readGroups = new ConcurrentLinkedQueue<>();

  /** Requests for these keys wait until they are removed, as long as real ones would. */
  final Set<String> locked = ConcurrentHashMap.newKeySet();

  volatile long version;
  volatile Command lastCommand;
  volatile Consistency lastConsistency;
  volatile long lastDeadlineNanos;
  volatile ScanRequest lastScan;

  /** If set, these provide the outcomes instead of the map. */
  public volatile Optional<Supplier<Outcome.OfWrite>> writes = Optional.empty();

  volatile Optional<Supplier<Outcome.OfRead>> reads = Optional.empty();

  /**
   * Called with the number of each page of a scan before it is read; may throw or return another
   * result.
   */
  public volatile PageHook pages = _ -> Optional.empty();

  /** Answers requests for changes. */
  public volatile Function<ChangesRequest, ChangesResult> changes =
      _ -> new ChangesResult.HistoryOff();

  volatile boolean isLeaderless;

  /** Whether the last write asked for one replica only. */
  volatile boolean writtenToOne;

  final AtomicInteger snapshotsOpened = new AtomicInteger();

  /** Gets a permit whenever a snapshot is closed. */
  final Semaphore snapshotsClosed = new Semaphore(0);

  private int pageCount;

  /** That of the last write. */
  Condition lastCondition() {
    return ((Command.Write) lastCommand).condition();
  }

  public interface PageHook {
    Optional<ScanResult> before(int page);
  }

  @Override
  public boolean isLeaderless(String keyspace) {
    return isLeaderless;
  }

  @Override
  public Outcome.OfWrite writeToOne(String keyspace, Command.Write command, long deadlineNanos) {
    Outcome.OfWrite outcome = write(keyspace, command, deadlineNanos);
    writtenToOne = true;
    return outcome;
  }

  @Override
  public Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos) {
    long untilNanos =
        LockPatience.current() == LockPatience.SHORT ? System.nanoTime() : deadlineNanos;
    return command instanceof Command.Write && staysLocked(command.key(), untilNanos)
        ? new Outcome.Locked()
        : writeFree(keyspace, command, deadlineNanos);
  }

  private boolean staysLocked(byte[] key, long untilNanos) {
    while (isLocked(key) && System.nanoTime() - untilNanos < 0) {
      LockSupport.parkNanos(20_000_000);
    }
    return isLocked(key);
  }

  private synchronized Outcome.OfWrite writeFree(
      String keyspace, Command command, long deadlineNanos) {
    writtenToOne = false;
    lastCommand = command;
    lastDeadlineNanos = deadlineNanos;
    if (writes.isPresent()) {
      return writes.get().get();
    }
    if (!keyspace.equals("default")) {
      return new Outcome.NoSuchKeyspace();
    }
    return switch (command) {
      case Command.Write write -> write(write);
      case Transaction transaction -> commit(transaction);
      case WriteGroup _ -> throw new UnsupportedOperationException();
    };
  }

  /** As the state machine does, but for what it reads in a transaction that isn't committed. */
  private Outcome.OfWrite commit(Transaction transaction) {
    List<Outcome> outcomes = new ArrayList<>();
    boolean failed = false;
    for (Transaction.Op operation : transaction.operations()) {
      Condition condition = operation.condition();
      Row row = rows.get(operation.key());
      Optional<Outcome.OfWrite> failure =
          failed ? Optional.empty() : failure(operation, condition, row);
      failed |= failure.isPresent();
      outcomes.add(failure.isPresent() ? failure.get() : Outcome.NOT_DONE);
    }
    if (failed) {
      return new Outcome.NotCommitted(outcomes);
    }
    outcomes.replaceAll(_ -> Outcome.NOT_DONE);
    for (int i = 0; i < outcomes.size(); i++) {
      Transaction.Op operation = transaction.operations().get(i);
      Row row = rows.get(operation.key());
      if (operation instanceof Transaction.Get(byte[] key)) {
        outcomes.set(i, read("default", key, Consistency.LINEARIZABLE, lastDeadlineNanos));
      } else if (operation instanceof Transaction.Check) {
        outcomes.set(
            i,
            new Outcome.ConditionHeld(
                row == null ? OptionalLong.empty() : OptionalLong.of(row.version())));
      }
    }
    for (int i = 0; i < outcomes.size(); i++) {
      if (transaction.operations().get(i) instanceof Command.Write write) {
        outcomes.set(i, write(write));
      }
    }
    return new Outcome.Committed(outcomes);
  }

  private static Optional<Outcome.OfWrite> failure(
      Transaction.Op operation, Condition condition, Row row) {
    if (!holds(condition, row)) {
      return Optional.of(
          new Outcome.PreconditionFailed(
              row == null ? OptionalLong.empty() : OptionalLong.of(row.version())));
    }
    if (!(operation instanceof Command.Add add)) {
      return Optional.empty();
    }
    if (row != null && !new String(row.value(), StandardCharsets.UTF_8).matches("-?[0-9]+")) {
      return Optional.of(new Outcome.NotANumber());
    }
    long sum = number(row) + add.by();
    return sum < add.min() || sum > add.max()
        ? Optional.of(new Outcome.OutOfRange(number(row), timeLeft(add)))
        : Optional.empty();
  }

  private static long number(Row row) {
    return row == null ? 0 : Long.parseLong(new String(row.value(), StandardCharsets.UTF_8));
  }

  private static OptionalLong ttl(long millis) {
    return millis == 0 ? OptionalLong.empty() : OptionalLong.of(millis);
  }

  private Outcome.OfWrite write(Command.Write command) {
    Row row = rows.get(command.key());
    Optional<Outcome.OfWrite> failure = failure(command, command.condition(), row);
    if (failure.isPresent()) {
      return failure.get();
    }
    return switch (command) {
      case Command.Put put -> {
        OptionalLong ttl =
            put.keepsTtl() && row != null ? row.ttlMillis() : ttl(put.ttlMillis().orElse(0));
        rows.put(put.key(), new Row(put.value(), ++version, ttl));
        yield row == null ? new Outcome.Created(version) : new Outcome.Replaced(version);
      }
      case Command.Delete delete ->
          rows.remove(delete.key()) == null
              ? new Outcome.NothingToDelete()
              : new Outcome.Deleted(++version);
      case Command.Add add -> add(add, row);
      case Command.Touch _ when row == null -> new Outcome.PreconditionFailed(OptionalLong.empty());
      case Command.Touch touch -> {
        rows.put(touch.key(), new Row(row.value(), row.version(), ttl(touch.ttlMillis())));
        yield new Outcome.Replaced(row.version());
      }
    };
  }

  private Outcome.OfWrite add(Command.Add add, Row row) {
    long sum = number(row) + add.by();
    rows.put(add.key(), new Row(Long.toString(sum).getBytes(StandardCharsets.UTF_8), ++version));
    return new Outcome.Added(version, sum, row == null, timeLeft(add));
  }

  private static OptionalLong timeLeft(Command.Add add) {
    return add.ttlIfNone() ? add.ttlMillis() : OptionalLong.empty();
  }

  @Override
  public OptionalLong groupOf(String keyspace, byte[] key) {
    return OptionalLong.of(key.length % 2);
  }

  @Override
  public List<Outcome.OfWrite> writeGroup(String keyspace, WriteGroup group, long deadlineNanos) {
    groups.add(group);
    return group.writes().stream().map(each -> write(keyspace, each, deadlineNanos)).toList();
  }

  @Override
  public Outcome.OfRead read(
      String keyspace, byte[] key, Consistency consistency, long deadlineNanos) {
    lastConsistency = consistency;
    lastDeadlineNanos = deadlineNanos;
    if (staysLocked(key, deadlineNanos)) {
      return new Outcome.Locked();
    }
    if (reads.isPresent()) {
      return reads.get().get();
    }
    if (!keyspace.equals("default")) {
      return new Outcome.NoSuchKeyspace();
    }
    Row row = rows.get(key);
    OptionalLong age =
        consistency instanceof Consistency.Stale
            ? OptionalLong.of(12_300_001)
            : OptionalLong.empty();
    return row == null
        ? new Outcome.Missing(age)
        : new Outcome.Found(row.value(), row.version(), row.ttlMillis(), age);
  }

  /** Ignores the limit of bytes, which the caller must not rely on for its memory. */
  @Override
  public List<Outcome.OfRead> readGroup(String keyspace, ReadGroup group, long deadlineNanos) {
    readGroups.add(group);
    boolean isFirstLocked = isLocked(group.keys().getFirst());
    return group.keys().stream()
        .takeWhile(key -> isFirstLocked || !isLocked(key))
        .map(
            key ->
                isLocked(key)
                    ? new Outcome.Locked()
                    : read(keyspace, key, Consistency.LINEARIZABLE, deadlineNanos))
        .toList();
  }

  private boolean isLocked(byte[] key) {
    return !locked.isEmpty() && locked.contains(new String(key, StandardCharsets.UTF_8));
  }

  @Override
  public ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos) {
    return scan(rows, keyspace, request, deadlineNanos);
  }

  @Override
  public Snapshot snapshot(String keyspace) {
    if (isLeaderless) {
      return KeyValueStore.super.snapshot(keyspace);
    }
    snapshotsOpened.incrementAndGet();
    var copy = new TreeMap<>(rows);
    return new Snapshot() {
      @Override
      public ScanResult scan(ScanRequest request, long deadlineNanos) {
        return FakeStore.this.scan(copy, keyspace, request, deadlineNanos);
      }

      @Override
      public void close() {
        snapshotsClosed.release();
      }
    };
  }

  private synchronized ScanResult scan(
      NavigableMap<byte[], Row> source, String keyspace, ScanRequest request, long deadlineNanos) {
    lastScan = request;
    lastDeadlineNanos = deadlineNanos;
    Optional<ScanResult> instead = pages.before(pageCount++);
    if (instead.isPresent()) {
      return instead.get();
    }
    return keyspace.equals("default")
        ? page(source, request)
        : new ScanResult.Refused(new Outcome.NoSuchKeyspace());
  }

  @Override
  public ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos) {
    return keyspace.equals("default")
        ? changes.apply(request)
        : new ChangesResult.Refused(new Outcome.NoSuchKeyspace());
  }

  @Override
  public Optional<KeyspaceLayout> layout(String keyspace) {
    return keyspace.equals("default")
        ? Optional.of(new KeyspaceLayout(0, List.of(HashRange.ALL)))
        : Optional.empty();
  }

  private static ScanResult page(NavigableMap<byte[], Row> source, ScanRequest request) {
    boolean forward = request.direction() == Direction.FORWARD;
    List<ScanResult.Row> page = new ArrayList<>();
    long bytes = 0;
    for (var row : (forward ? source : source.descendingMap()).entrySet()) {
      if (!request.range().contains(row.getKey())
          || !page.isEmpty()
              && request.projection().areInOneFolder(page.getLast().key(), row.getKey())) {
        continue;
      }
      if (page.size() == request.rowsMax() || bytes >= request.bytesMax()) {
        return new ScanResult.Page(page, request.afterRow(page.getLast().key()));
      }
      Row found = row.getValue();
      page.add(
          request
              .projection()
              .of(
                  new ScanResult.Row(
                      row.getKey(), found.value(), found.version(), found.ttlMillis())));
      bytes += page.getLast().bytes();
    }
    return new ScanResult.Page(page, Optional.empty());
  }

  private static boolean holds(Condition condition, Row row) {
    return switch (condition) {
      case Condition.Always() -> true;
      case Condition.Present() -> row != null;
      case Condition.Absent() -> row == null;
      case Condition.Untouched _ -> throw new IllegalArgumentException("rows have no deadlines");
      case Condition.VersionIs(long version) -> row != null && row.version() == version;
    };
  }

  /** A write that signals its start and blocks until it is released. */
  public static Outcome.OfWrite awaited(CountDownLatch entered, CountDownLatch release) {
    entered.countDown();
    try {
      release.await();
      return new Outcome.Created(1);
    } catch (InterruptedException e) {
      throw new IllegalStateException("cut off", e);
    }
  }

  @Override
  public JoinResult join(
      String keyspace,
      Awaited awaited,
      Optional<RecordLookup> repeat,
      long endNanos,
      long deadlineNanos) {
    onJoin.run();
    return RouteTestAccess.placeThatIsNeverCalled(awaited);
  }
}
