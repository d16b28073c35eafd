package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.Optional;

/** Why a {@link ChangeFeed} has ended. */
sealed interface FeedEnd {
  /**
   * @param range the hashes in which the feed can't go on from its cursor
   */
  record Gone(WatchClient.Gone why, HashRange range) implements FeedEnd {}

  /** Clients may go on at another node. */
  record Stopped() implements FeedEnd {}

  record Failed(RuntimeException cause) implements FeedEnd {}

  /** Empty if the shard of the range may be asked again. */
  static Optional<FeedEnd> of(ChangesResult result, HashRange range) {
    return switch (result) {
      case ChangesResult.Gone _ -> Optional.of(new Gone(WatchClient.Gone.HISTORY_GONE, range));
      case ChangesResult.HistoryOff _ -> Optional.of(new Gone(WatchClient.Gone.HISTORY_OFF, range));
      case ChangesResult.Refused(Outcome.NotAMember _) -> Optional.of(new Stopped());
      case ChangesResult.Refused _, ChangesResult.Page _ -> Optional.empty();
    };
  }
}
