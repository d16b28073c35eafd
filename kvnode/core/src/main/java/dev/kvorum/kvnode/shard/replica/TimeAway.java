package dev.kvorum.kvnode.shard.replica;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * What a node knows of the times in which it didn't run, as docs/internals/time.md defines them.
 * All times are readings of the monotonic clock. Thread-safe.
 */
public interface TimeAway {

  /**
   * After a longer absence, a shard may have forgotten the first copy of a repeated write. Tests
   * with real processes shorten this time.
   */
  Duration LONG = Duration.ofSeconds(Long.getLong("kvorum.test.longAbsenceSeconds", 60));

  /** Within this running time a node has read what its peers and its own queues had for it. */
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

  /** Whether the node has run for less than {@link #CATCH_UP} since a long absence. */
  boolean dropsAllWrites();

  /**
   * Whether a write may have waited through a long absence (safety rule A31).
   *
   * @param arrivalNanos when its connection has reached the node
   */
  boolean dropsWritesOf(long arrivalNanos);
}
