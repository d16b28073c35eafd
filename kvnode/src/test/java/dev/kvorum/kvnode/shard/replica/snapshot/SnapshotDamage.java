package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Changes what replicas of the engine memory restart from, and keeps the files' checksums right.
 */
public final class SnapshotDamage {
  private SnapshotDamage() {}

  public static void change(Disk disk, long replica, Consumer<Engine> damage) throws IOException {
    var files = new SnapshotFiles(disk, replica);
    String name =
        disk.list(SnapshotFiles.DIRECTORY).stream()
            .filter(each -> each.matches("r" + replica + "-.*\\.snap"))
            .findFirst()
            .orElseThrow();
    try (var store = new MemoryStore();
        Engine engine = store.open(replica)) {
      SnapshotMark mark;
      try (DiskFile file = disk.open(SnapshotFiles.path(name))) {
        var reader = new SnapshotReader(file, () -> {});
        mark = reader.mark();
        engine.restore(reader, mark.position().index());
      }
      damage.accept(engine);
      files.write(mark, engine.view(), () -> {});
    }
  }
}
