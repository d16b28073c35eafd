package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** A target in memory, which a test can break. */
final class MemoryTarget implements BackupTarget {

  final TreeMap<String, byte[]> files = new TreeMap<>();

  /** Writes and deletions that succeed; after them the target is gone. */
  int changesLeft = Integer.MAX_VALUE;

  /** The content that is stored in place of a file, by its path. */
  BiFunction<String, byte[], byte[]> stores = (_, content) -> content;

  @Override
  public void put(String path, byte[] content) throws IOException {
    change();
    files.put(path, stores.apply(path, content));
  }

  @Override
  public Optional<byte[]> get(String path) {
    return Optional.ofNullable(files.get(path));
  }

  @Override
  public List<String> list(String folder) {
    return files.keySet().stream().filter(path -> path.startsWith(folder)).toList();
  }

  @Override
  public void delete(String path) throws IOException {
    change();
    files.remove(path);
  }

  @Override
  public void close() {}

  private void change() throws IOException {
    if (changesLeft-- <= 0) {
      throw new IOException("the target is gone");
    }
  }
}
