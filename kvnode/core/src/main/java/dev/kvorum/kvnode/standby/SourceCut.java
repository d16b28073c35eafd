package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.control.RestoreCheck;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import java.util.List;
import java.util.Optional;

/**
 * A cut of the source, with its description for the standby's meta.
 *
 * @param rows is closed by whoever uses it last
 */
record SourceCut(OpenCut rows, StandbyCut moment) implements AutoCloseable {
  /** Reads the standby's date before and after the cut, so that no rule relies on equal clocks. */
  static SourceCut make(
      Link link, StandbySource identity, Keyspace source, long round, StandbyCut before) {
    long earliestMillis = link.targetState().nowMillis();
    var rows =
        new OpenCut(
            link,
            link.source(),
            identity.keyspace(),
            round == Standby.FIRST_ROUND ? OpenCut.PATIENT : 1);
    try {
      long latestMillis = Math.max(earliestMillis, link.targetState().nowMillis());
      long atMillis = rows.cut().atMillis();
      if (!rows.cut().cluster().equals(identity.cluster().toString())) {
        throw new SiteException("the source's address leads to more than one cluster");
      }
      Optional<String> difference =
          RestoreCheck.datesDiffer(atMillis, Math.clamp(atMillis, earliestMillis, latestMillis));
      if (difference.isPresent()) {
        throw new SiteException(difference.get());
      }
      List<StandbyCut.Position> positions =
          rows.keyspace().shards().stream()
              .map(
                  shard ->
                      new StandbyCut.Position(
                          shard.range(),
                          shard.version(),
                          shard.wallAheadMillis(),
                          before.driftOf(shard.range(), shard.wallAheadMillis()).orElse(0)))
              .toList();
      return new SourceCut(
          rows,
          new StandbyCut(
              round, atMillis, earliestMillis, latestMillis, positions, settingsOf(source)));
    } catch (SiteException e) {
      rows.close();
      throw e;
    }
  }

  private static StandbyCut.Settings settingsOf(Keyspace source) {
    ShardSettings settings = source.settings();
    return new StandbyCut.Settings(
        settings.defaultTtlMillis(),
        settings.historyMillis(),
        settings.historyKeeps(),
        source.quotaBytes(),
        source.replicationFactor(),
        source.logWrites());
  }

  @Override
  public void close() {
    rows.close();
  }
}
