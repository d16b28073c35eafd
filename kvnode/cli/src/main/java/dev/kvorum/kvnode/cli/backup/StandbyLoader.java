package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.standby.StandbyStart;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Optional;

/**
 * Gives a standby its first copy in the way of {@code kv keyspaces copy}, with its progress and its
 * pace.
 */
public record StandbyLoader(SourceCluster source, BackupClient target, PrintStream err)
    implements StandbyStart.FirstCopy {
  @Override
  public void load(Cut cut, long standby, int shards) {
    try (ClusterCut rows =
        source.ask(admin -> new ClusterCut(admin, cut, false, Optional.empty(), err))) {
      var copy = new CutCopy(source, rows, cut.keyspaces().getFirst());
      long count =
          new RowLoader(target, Optional.empty(), err)
              .load(copy, Long.toString(standby), shards, () -> {});
      err.println("the first copy has " + RowProgress.count(count));
    } catch (IOException | DamagedBackupException e) {
      throw BackupFailures.failed(BackupFailures.describe(e), "");
    }
  }
}
