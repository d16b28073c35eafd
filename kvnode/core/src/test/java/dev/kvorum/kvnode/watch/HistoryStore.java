package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Shards that keep every put, and count what watches ask of them. */
final class HistoryStore implements KeyValueStore {
  private final List<KeyChange> puts = new ArrayList<>();
  private final Set<Thread> waiting = new HashSet<>();
  private List<HashRange> shards;
  private Outcome.Refusal withoutShards = new Outcome.NoSuchKeyspace();

  /** Runs on a shared reader's thread between the read of a page with changes and its return. */
  volatile Runnable afterSharedRead = () -> {};

  volatile Runnable beforeScan = () -> {};
  final AtomicInteger ownReads = new AtomicInteger();

  HistoryStore(int count) {
    shards = HashRange.even(count);
  }

  synchronized long put(String key, int valueBytes) {
    puts.add(
        new KeyChange(
            KeyChange.Type.PUT,
            key.getBytes(StandardCharsets.UTF_8),
            new byte[valueBytes],
            puts.size() + 1));
    notifyAll();
    return puts.size();
  }

  /** With no shards the keyspace is dropped. */
  synchronized void reshard(int count) {
    shards = HashRange.even(count);
    notifyAll();
  }

  /** The keyspace has no shards here, as a standby serves in its place. */
  synchronized void retire() {
    withoutShards = new Outcome.KeyspaceNotReady();
    reshard(0);
  }

  /** How many threads have ever waited for changes. */
  synchronized int readers() {
    return waiting.size();
  }

  @Override
  public ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos) {
    boolean isShared = request.bytesMax() == ChangesRequest.SMALL_PAGE_BYTES;
    if (!isShared) {
      ownReads.addAndGet(request.waits() ? 1 : 0);
      return read(request);
    }
    ChangesResult result = await(request);
    afterSharedRead.run();
    return result;
  }

  private synchronized ChangesResult await(ChangesRequest request) {
    waiting.add(Thread.currentThread());
    while (read(request) instanceof ChangesResult.Page page && page.changes().isEmpty()) {
      try {
        wait();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
    return read(request);
  }

  private synchronized ChangesResult read(ChangesRequest request) {
    HashRange asked = request.range();
    Optional<HashRange> shard =
        shards.stream().filter(range -> range.to() > asked.from()).findFirst();
    if (shard.isEmpty()) {
      return new ChangesResult.Refused(withoutShards);
    }
    var covered = new HashRange(asked.from(), Math.min(asked.to(), shard.get().to()));
    var cursor = new WatchCursor(1, request.positions());
    List<KeyChange> changes =
        puts.stream()
            .filter(put -> request.waits() && request.keys().contains(put.key()))
            .filter(put -> covered.contains(PartitionKey.hash(put.key())) && !cursor.hasPassed(put))
            .toList();
    return new ChangesResult.Page(covered, puts.size(), changes, ShardScan.Rest.NOTHING);
  }

  /** One key a page. */
  @Override
  public synchronized ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos) {
    beforeScan.run();
    Optional<KeyChange> first =
        puts.reversed().stream()
            .filter(put -> request.range().contains(put.key()))
            .min(Comparator.comparing(KeyChange::key, Arrays::compareUnsigned));
    return new ScanResult.Page(
        first
            .map(
                put ->
                    new ScanResult.Row(put.key(), put.value(), put.version(), OptionalLong.empty()))
            .stream()
            .toList(),
        first.map(
            put ->
                new KeyRange(
                    Arrays.copyOf(put.key(), put.key().length + 1), request.range().end())));
  }

  @Override
  public synchronized Optional<KeyspaceLayout> layout(String keyspace) {
    return shards.isEmpty() ? Optional.empty() : Optional.of(new KeyspaceLayout(1, shards));
  }

  @Override
  public Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public OptionalLong groupOf(String keyspace, byte[] key) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<Outcome.OfWrite> writeGroup(String keyspace, WriteGroup group, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Outcome.OfRead read(
      String keyspace, byte[] key, Consistency consistency, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }
}
