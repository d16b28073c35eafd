package dev.kvorum.kvnode.clock;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * What a node knows of the times in which it didn't run, as docs/internals/time.md defines them.
 * All times are readings of the monotonic clock. Thread-safe.
 *
 * <p>After a start or any absence, {@code ReturnCheck} holds requests back until meta has said
 * whether this node's shards were fenced (safety rule D4).
 *
 * <p>Time that the monotonic clock has missed counts by {@link Clock#nanosSince} (rule A32): {@code
 * ReadResult} shortens a lease by it, and {@code LocalShard} and {@code RemoteShard} add it to the
 * age of a stale read. {@code ClusterClock} ignores a peer's date that it has asked for before such
 * a time.
 *
 * <p>After a {@link #LONG} absence, each place in which a write can wait drops it (rule A31):
 *
 * <ul>
 *   <li>{@code SuspendableStore} refuses the writes on connections from before the absence.
 *   <li>{@code Connections} closes those connections once the node takes writes again.
 *   <li>{@code WriteRequest} doesn't send or repeat a write that came on such a connection.
 *   <li>{@code Proposals} refuses the writes in a replica's inbox until the node has caught up.
 * </ul>
 *
 * <p>A node whose clocks have all stood still learns of its absence only from its peers. So the
 * other nodes measure its silence themselves, in {@code ReturningPeers}:
 *
 * <ul>
 *   <li>{@code ForwardHandler} refuses the writes of a node that has just come back.
 *   <li>{@code MessageDispatcher} ignores that node's requests for votes.
 *   <li>{@code ReplicaSelector} forwards no write to a restarted node before it has answered a
 *       ping, because that node has measured no silence.
 * </ul>
 *
 * <p>{@link UnpausedTime} notices much shorter pauses by itself. It only keeps keys from expiring
 * during a pause, and drops nothing.
 */
public interface TimeAway {

  /**
   * After a longer absence, a shard may have forgotten the first copy of a repeated write. Tests
   * with real processes shorten this time.
   */
  Duration LONG = Duration.ofSeconds(Long.getLong("kvorum.test.longAbsenceSeconds", 60));

  /**
   * When a node has been awake for this long, it has read what its peers and its own queues had for
   * it.
   */
  Duration CATCH_UP = Duration.ofSeconds(2);

  /** For a clock that nobody watches. */
  TimeAway NONE =
      new TimeAway() {
        @Override
        public OptionalLong returnNanos() {
          return OptionalLong.empty();
        }

        @Override
        public long missedSince(long nanos) {
          return 0;
        }

        @Override
        public boolean dropsAllWrites() {
          return false;
        }

        @Override
        public boolean dropsWritesOf(long arrivalNanos) {
          return false;
        }
      };

  /** When the node has last returned from an absence of some seconds or more, or has started. */
  OptionalLong returnNanos();

  /** How much time may have passed since that moment without the monotonic clock counting it. */
  long missedSince(long nanos);

  /** Whether the node has been awake for less than {@link #CATCH_UP} since a long absence. */
  boolean dropsAllWrites();

  /**
   * Whether a write may have waited through a long absence (safety rule A31).
   *
   * @param arrivalNanos when its connection has reached the node
   */
  boolean dropsWritesOf(long arrivalNanos);
}
