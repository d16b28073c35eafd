package dev.kvorum.kvnode.shard.route;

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
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads and writes keys of all shards. Calls block their virtual thread until the outcome is
 * certain or the deadline has passed.
 *
 * <p>Deadlines are {@link System#nanoTime} values.
 */
public interface KeyValueStore {

  Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos);

  /** As {@link #write}. In a leaderless keyspace it ends when a single replica has the write. */
  default Outcome.OfWrite writeToOne(String keyspace, Command.Write command, long deadlineNanos) {
    return write(keyspace, command, deadlineNanos);
  }

  /** Whether a single replica may take a write, and answer a read without an age. */
  default boolean isLeaderless(String keyspace) {
    return false;
  }

  /**
   * The shard that owns a key, for groups of writes and of reads. Empty if the map has no such
   * shard. Another shard may own the key by the time of the request.
   */
  OptionalLong groupOf(String keyspace, byte[] key);

  /**
   * Carries out writes of different keys, each for itself, for less than one by one. Returns their
   * outcomes in the same order.
   *
   * @param group whose keys have the same {@link #groupOf}
   */
  List<Outcome.OfWrite> writeGroup(String keyspace, WriteGroup group, long deadlineNanos);

  Outcome.OfRead read(String keyspace, byte[] key, Consistency consistency, long deadlineNanos);

  /**
   * Returns the outcomes of the first keys. If there is none, the caller reads them one by one. A
   * locked key gets its refusal at once.
   *
   * @param group whose keys have the same {@link #groupOf}
   */
  default List<Outcome.OfRead> readGroup(String keyspace, ReadGroup group, long deadlineNanos) {
    return List.of(
        read(keyspace, group.keys().getFirst(), Consistency.LINEARIZABLE, deadlineNanos));
  }

  /** One page of a range. Each page is linearizable for each key, and is no snapshot. */
  ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos);

  /**
   * Lets one shard delete the first keys of a range, for {@link RangeDeletion}. It waits for no
   * lock, and is not repeated after a lost answer.
   */
  default Outcome.OfWrite deleteKeys(String keyspace, DeleteKeys command, long deadlineNanos) {
    return new Outcome.NeedsRaft(keyspace);
  }

  /** The caller closes it. */
  default Snapshot snapshot(String keyspace) {
    return (_, _) -> new ScanResult.Refused(new Outcome.NeedsRaft(keyspace));
  }

  /**
   * The next changes after some positions, from the shard of their first hash. Waits until there is
   * one, or almost until the deadline.
   */
  ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos);

  /**
   * Takes a place in the line of a key, for {@link KeyWait}. The caller closes it.
   *
   * @param repeat finds an earlier copy of a put. Such a put is called at once: otherwise it would
   *     wait for the lock that it has taken itself.
   * @param endNanos of the wait
   */
  default JoinResult join(
      String keyspace,
      Awaited awaited,
      Optional<RecordLookup> repeat,
      long endNanos,
      long deadlineNanos) {
    return new JoinResult.Refused(new Outcome.NeedsRaft(keyspace));
  }

  /** Empty if this node knows no such keyspace that serves. */
  Optional<KeyspaceLayout> layout(String keyspace);
}
