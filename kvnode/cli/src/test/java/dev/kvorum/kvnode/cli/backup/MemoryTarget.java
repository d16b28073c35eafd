package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** A target in memory, which a test can break. */
final class MemoryTarget implements BackupTarget {

  final NavigableMap<String, byte[]> files = new ConcurrentSkipListMap<>();

  /** The folders whose files were listed, as often as that happened. */
  final List<String> listed = new CopyOnWriteArrayList<>();

  /** Writes and deletions that succeed; after them the target is gone. */
  int changesLeft = Integer.MAX_VALUE;

  boolean listsFail;

  /** Runs for each request that S3 would need to read or list. */
  Runnable request = () -> {};

  /** The content that is stored in place of a file, by its path. */
  BiFunction<String, byte[], byte[]> stores = (_, content) -> content;

  @Override
  public void put(String path, byte[] content) throws IOException {
    change();
    files.put(path, stores.apply(path, content));
  }

  @Override
  public Optional<byte[]> get(String path) {
    request.run();
    return Optional.ofNullable(files.get(path));
  }

  @Override
  public List<String> list(String folder, String from, String to) throws IOException {
    if (listsFail) {
      throw new IOException("no listing");
    }
    listed.add(folder);
    return BackupTarget.inRange(
        inPages(files.subMap(folder, folder + END).keySet()), folder, from, to);
  }

  @Override
  public boolean listsWholeFolders() {
    return true;
  }

  @Override
  public List<String> folders(String folder) {
    return inPages(
        files.subMap(folder, folder + END).keySet().stream()
            .map(path -> path.substring(folder.length()).split("/")[0])
            .distinct()
            .toList());
  }

  @Override
  public void delete(String path) throws IOException {
    change();
    files.remove(path);
  }

  @Override
  public boolean isArchived(String path) {
    request.run();
    return false;
  }

  @Override
  public void close() {}

  private synchronized void change() throws IOException {
    if (changesLeft-- <= 0) {
      throw new IOException("the target is gone");
    }
  }

  private List<String> inPages(Collection<String> names) {
    IntStream.rangeClosed(0, names.size() / 1_000).forEach(_ -> request.run());
    return List.copyOf(names);
  }
}
