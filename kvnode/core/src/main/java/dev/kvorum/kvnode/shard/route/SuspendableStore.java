package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Refuses all requests while another node refuses this one: its disk may be an old copy. It checks
 * that after each request, too, since the refusal may have come meanwhile. It also refuses writes
 * that may have waited through a long absence of this node.
 *
 * @param suspended whether another node refuses this one now
 */
public record SuspendableStore(
    KeyValueStore store, BooleanSupplier suspended, Admission admission, Clock clock)
    implements KeyValueStore {
  /** See {@link ReturnCheck#await}. */
  @FunctionalInterface
  public interface Admission {
    boolean await(String keyspace, long deadlineNanos);
  }

  private boolean refuses(String keyspace, long deadlineNanos) {
    return suspended.getAsBoolean()
        || !admission.await(keyspace, deadlineNanos)
        || suspended.getAsBoolean();
  }

  private Optional<Outcome.OfWrite> refusalOfWrite(String keyspace, long deadlineNanos) {
    if (Requester.current().isFromBeforeAbsence(clock)) {
      return Optional.of(new Outcome.Busy(Limit.NODE_WAS_AWAY));
    }
    return refuses(keyspace, deadlineNanos)
        ? Optional.of(new Outcome.NotAMember())
        : Optional.empty();
  }

  @Override
  public Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos) {
    return refusalOfWrite(keyspace, deadlineNanos)
        .orElseGet(() -> afterWrite(store.write(keyspace, command, deadlineNanos)));
  }

  @Override
  public Outcome.OfWrite writeToOne(String keyspace, Command.Write command, long deadlineNanos) {
    return refusalOfWrite(keyspace, deadlineNanos)
        .orElseGet(() -> afterWrite(store.writeToOne(keyspace, command, deadlineNanos)));
  }

  @Override
  public boolean isLeaderless(String keyspace) {
    return store.isLeaderless(keyspace);
  }

  @Override
  public OptionalLong groupOf(String keyspace, byte[] key) {
    return store.groupOf(keyspace, key);
  }

  @Override
  public List<Outcome.OfWrite> writeGroup(String keyspace, WriteGroup group, long deadlineNanos) {
    Optional<Outcome.OfWrite> refusal = refusalOfWrite(keyspace, deadlineNanos);
    if (refusal.isPresent()) {
      return Collections.nCopies(group.writes().size(), refusal.get());
    }
    List<Outcome.OfWrite> outcomes = store.writeGroup(keyspace, group, deadlineNanos);
    return outcomes.stream().map(this::afterWrite).toList();
  }

  /** The refusal may have come during the write. */
  private Outcome.OfWrite afterWrite(Outcome.OfWrite outcome) {
    return suspended.getAsBoolean() && !(outcome instanceof Outcome.Refusal)
        ? new Outcome.Unknown()
        : outcome;
  }

  @Override
  public Outcome.OfRead read(
      String keyspace, byte[] key, Consistency consistency, long deadlineNanos) {
    return unlessSuspended(
        keyspace,
        deadlineNanos,
        () -> store.read(keyspace, key, consistency, deadlineNanos),
        new Outcome.NotAMember());
  }

  @Override
  public List<Outcome.OfRead> readGroup(String keyspace, ReadGroup group, long deadlineNanos) {
    return unlessSuspended(
        keyspace,
        deadlineNanos,
        () -> store.readGroup(keyspace, group, deadlineNanos),
        Collections.nCopies(group.keys().size(), new Outcome.NotAMember()));
  }

  @Override
  public Outcome.OfWrite deleteKeys(String keyspace, DeleteKeys command, long deadlineNanos) {
    return refusalOfWrite(keyspace, deadlineNanos)
        .orElseGet(() -> afterWrite(store.deleteKeys(keyspace, command, deadlineNanos)));
  }

  @Override
  public ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos) {
    return unlessSuspended(
        keyspace,
        deadlineNanos,
        () -> store.scan(keyspace, request, deadlineNanos),
        new ScanResult.Refused(new Outcome.NotAMember()));
  }

  @Override
  public ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos) {
    return unlessSuspended(
        keyspace,
        deadlineNanos,
        () -> store.changes(keyspace, request, deadlineNanos),
        new ChangesResult.Refused(new Outcome.NotAMember()));
  }

  /** For requests that change nothing: their result doesn't count after a refusal. */
  private <T> T unlessSuspended(
      String keyspace, long deadlineNanos, Supplier<T> request, T refused) {
    if (refuses(keyspace, deadlineNanos)) {
      return refused;
    }
    T result = request.get();
    return suspended.getAsBoolean() ? refused : result;
  }

  @Override
  public JoinResult join(
      String keyspace,
      Awaited awaited,
      Optional<RecordLookup> repeat,
      long endNanos,
      long deadlineNanos) {
    return refuses(keyspace, deadlineNanos)
        ? new JoinResult.Refused(new Outcome.NotAMember())
        : store.join(keyspace, awaited, repeat, endNanos, deadlineNanos);
  }

  @Override
  public Optional<KeyspaceLayout> layout(String keyspace) {
    return store.layout(keyspace);
  }

  @Override
  public Snapshot snapshot(String keyspace) {
    Snapshot snapshot = store.snapshot(keyspace);
    return new Snapshot() {
      @Override
      public ScanResult scan(ScanRequest request, long deadlineNanos) {
        return unlessSuspended(
            keyspace,
            deadlineNanos,
            () -> snapshot.scan(request, deadlineNanos),
            new ScanResult.Refused(new Outcome.NotAMember()));
      }

      @Override
      public void close() {
        snapshot.close();
      }
    };
  }
}
