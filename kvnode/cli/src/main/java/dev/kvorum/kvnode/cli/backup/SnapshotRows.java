package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Version;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.cli.format.CopiedRow;
import dev.kvorum.kvnode.cli.format.Lifetime;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The rows of a range at one moment, in key order, from a cut as a backup makes it. */
public final class SnapshotRows {

  private final MergedRows rows;
  private final KeyRange range;
  private final long atMillis;

  /** Uses the rows while the nodes keep the cut. */
  public interface Reader<T> {
    T read(SnapshotRows rows) throws IOException;
  }

  SnapshotRows(CutSource source, String keyspace, KeyRange range) {
    CutKeyspace ofOneMoment =
        source.cut().keyspaces().stream()
            .filter(each -> !each.isLeaderless())
            .findFirst()
            .orElseThrow(
                () ->
                    CommandFailedException.usage(
                        "keyspace %s is leaderless, and has no snapshots".formatted(keyspace),
                        "Leave out --snapshot, or use a keyspace with mode raft."));
    rows = new MergedRows(source, ofOneMoment);
    this.range = range;
    atMillis = source.cut().atMillis();
  }

  /** Makes a cut, and releases it when the reader has ended. */
  public static <T> T read(
      Endpoints adminPorts,
      String keyspace,
      KeyRange range,
      CommandEnvironment commandEnvironment,
      Reader<T> reader)
      throws IOException {
    if (!Keyspace.isName(keyspace)) {
      throw CommandFailedException.usage(
          "--keyspace takes a name", "A keyspace's name " + Keyspace.NAME_FORM);
    }
    try (var admin = new BackupClient(adminPorts, commandEnvironment);
        var cut =
            ClusterCut.make(admin, List.of(keyspace), Optional.empty(), commandEnvironment.err())) {
      var snapshot = new SnapshotRows(cut, keyspace, range);
      try (var _ = snapshot.rows) {
        return reader.read(snapshot);
      }
    }
  }

  /** Returns nothing at the end of the range. */
  public Optional<CopiedRow> next() throws IOException {
    while (rows.hasNext()) {
      BackupRow row = rows.next();
      if (range.contains(row.key())) {
        return Optional.of(
            copied(row, OptionalLong.of(Math.max(1, row.expiresAtMillis() - atMillis))));
      }
      if (Arrays.compareUnsigned(row.key(), range.start()) >= 0) {
        break;
      }
    }
    return Optional.empty();
  }

  /**
   * @param ttlMillis what is left of the key's life, if it expires
   */
  static CopiedRow copied(BackupRow row, OptionalLong ttlMillis) {
    return new CopiedRow(
        Entry.of(row.key(), row.value(), new Version(row.version())),
        row.expiresAtMillis() == StoredValue.NEVER
            ? Optional.empty()
            : Optional.of(new Lifetime.Until(row.expiresAtMillis(), ttlMillis)));
  }
}
