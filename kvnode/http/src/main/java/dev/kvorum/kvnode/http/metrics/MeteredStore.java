package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.replica.line.Awaited;
import dev.kvorum.kvnode.shard.route.JoinResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.shard.route.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Counts the operations on leaderless keyspaces. */
public record MeteredStore(KeyValueStore store, Metrics metrics) implements KeyValueStore {

  private static final String ONE = "one";
  private static final String QUORUM = "quorum";

  @Override
  public Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos) {
    Outcome.OfWrite outcome = store.write(keyspace, command, deadlineNanos);
    count(keyspace, RequestKind.of(command), QUORUM, outcome);
    return outcome;
  }

  @Override
  public Outcome.OfWrite writeToOne(String keyspace, Command.Write command, long deadlineNanos) {
    Outcome.OfWrite outcome = store.writeToOne(keyspace, command, deadlineNanos);
    count(keyspace, RequestKind.of(command), ONE, outcome);
    return outcome;
  }

  @Override
  public Outcome.OfRead read(
      String keyspace, byte[] key, Consistency consistency, long deadlineNanos) {
    Outcome.OfRead outcome = store.read(keyspace, key, consistency, deadlineNanos);
    count(keyspace, RequestKind.GET, consistencyLabel(consistency), outcome);
    return outcome;
  }

  @Override
  public List<Outcome.OfRead> readGroup(String keyspace, ReadGroup group, long deadlineNanos) {
    List<Outcome.OfRead> outcomes = store.readGroup(keyspace, group, deadlineNanos);
    if (store.isLeaderless(keyspace)) {
      outcomes.forEach(outcome -> count(RequestKind.GET, QUORUM, outcome));
    }
    return outcomes;
  }

  @Override
  public Outcome.OfWrite deleteKeys(String keyspace, DeleteKeys command, long deadlineNanos) {
    return store.deleteKeys(keyspace, command, deadlineNanos);
  }

  @Override
  public ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos) {
    ScanResult result = store.scan(keyspace, request, deadlineNanos);
    count(
        keyspace,
        RequestKind.SCAN,
        consistencyLabel(request.consistency()),
        result instanceof ScanResult.Refused(Outcome.Refusal why) ? why : result);
    return result;
  }

  private static String consistencyLabel(Consistency consistency) {
    return Consistency.isOfOneReplica(consistency) ? ONE : QUORUM;
  }

  private void count(String keyspace, RequestKind kind, String consistencyLabel, Object outcome) {
    if (store.isLeaderless(keyspace)) {
      count(kind, consistencyLabel, outcome);
    }
  }

  private void count(RequestKind kind, String consistencyLabel, Object outcome) {
    metrics.leaderlessOperation(
        kind,
        consistencyLabel,
        switch (outcome) {
          case Outcome.Unknown _ -> OutcomeClass.UNKNOWN;
          case Outcome.NeedsRaft _ -> OutcomeClass.CLIENT_ERROR;
          case Outcome.Refusal _ -> OutcomeClass.REFUSED;
          case Outcome.Missing _ -> OutcomeClass.NOT_FOUND;
          default -> OutcomeClass.OK;
        });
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
    List<Outcome.OfWrite> outcomes = store.writeGroup(keyspace, group, deadlineNanos);
    if (store.isLeaderless(keyspace)) {
      for (int i = 0; i < outcomes.size(); i++) {
        count(RequestKind.of(group.writes().get(i)), QUORUM, outcomes.get(i));
      }
    }
    return outcomes;
  }

  @Override
  public ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos) {
    return store.changes(keyspace, request, deadlineNanos);
  }

  @Override
  public JoinResult join(
      String keyspace,
      Awaited awaited,
      Optional<RecordLookup> repeat,
      long endNanos,
      long deadlineNanos) {
    return store.join(keyspace, awaited, repeat, endNanos, deadlineNanos);
  }

  @Override
  public Optional<KeyspaceLayout> layout(String keyspace) {
    return store.layout(keyspace);
  }

  @Override
  public Snapshot snapshot(String keyspace) {
    return store.snapshot(keyspace);
  }
}
