package dev.kvorum.kvnode.identity;

import dev.kvorum.kvnode.log.ChecksummedJson.ChecksumStatus;
import dev.kvorum.kvnode.log.DataFiles;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.MetaFile;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * The last cluster state that this node knew, in {@code map.json}: after a start it says where
 * peers are, until meta sends a newer one.
 */
public final class ClusterMapCache {

  private final MetaFile<ClusterState> file;

  /** The last state that this process has written. */
  private Optional<ClusterState> written = Optional.empty();

  public ClusterMapCache(Disk disk) {
    file =
        new MetaFile<>(
            disk,
            DataFiles.CLUSTER_MAP,
            ClusterState.class,
            Set.of(ChecksumStatus.WHOLE, ChecksumStatus.NONE));
  }

  public Optional<ClusterState> read() throws IOException {
    return file.read();
  }

  /**
   * Durable when it returns. A state that equals the last one isn't written again, since after a
   * burst of changes each caller brings the newest.
   */
  void write(ClusterState state) throws IOException {
    if (written.filter(state::equals).isEmpty()) {
      file.write(state);
      written = Optional.of(state);
    }
  }
}
