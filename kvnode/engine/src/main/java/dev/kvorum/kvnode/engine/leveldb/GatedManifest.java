package dev.kvorum.kvnode.engine.leveldb;

import java.io.IOException;
import org.iq80.leveldb.env.WritableFile;
import org.iq80.leveldb.util.Slice;

/**
 * A manifest whose writes wait for a {@link CompactionGate}. LevelDB commits the result of a
 * compaction by writing it there.
 */
record GatedManifest(WritableFile file, CompactionGate gate) implements WritableFile {

  @Override
  public void append(Slice data) throws IOException {
    gate.pass();
    file.append(data);
  }

  @Override
  public void force() throws IOException {
    file.force();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
