package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.kvnode.backup.CutSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Opens a copy of the data directory of a stopped node, for {@code kv backup salvage}. */
@FunctionalInterface
public interface DiskSalvager {

  /**
   * @param report gets lines for the user
   */
  CutSource open(Path data, Path scratch, Consumer<String> report) throws IOException;
}
