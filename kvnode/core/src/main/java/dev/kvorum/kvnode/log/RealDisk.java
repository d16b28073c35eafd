package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.LargeFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The file system below the data directory. */
public final class RealDisk implements Disk {

  private static final System.Logger LOG = System.getLogger(RealDisk.class.getName());

  private final Path root;

  /**
   * Cached, because looking it up reads the whole mount table, while a query of its space is one
   * system call.
   */
  private volatile Optional<FileStore> store = Optional.empty();

  /**
   * @param root the data directory, which exists
   */
  public RealDisk(Path root) {
    this.root = root;
  }

  @Override
  public List<String> list(String directory) throws IOException {
    Path path = root.resolve(directory);
    if (!Files.isDirectory(path)) {
      return List.of();
    }
    try (Stream<Path> children = Files.list(path)) {
      return children.map(child -> child.getFileName().toString()).sorted().toList();
    }
  }

  @Override
  public boolean exists(String path) {
    return Files.exists(root.resolve(path));
  }

  @Override
  public DiskFile create(String path) throws IOException {
    Path target = root.resolve(path);
    Directories.makeAll(Objects.requireNonNull(target.getParent()));
    return RealFile.create(target);
  }

  @Override
  public DiskFile open(String path) throws IOException {
    return RealFile.open(root.resolve(path));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(
        root.resolve(from),
        root.resolve(to),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public void delete(String path) throws IOException {
    Files.deleteIfExists(root.resolve(path));
  }

  /** The name goes at once. The file stays open, and the system frees what a crash leaves of it. */
  @Override
  public void deleteInSteps(String path, Executor steps) throws IOException {
    Path target = root.resolve(path);
    if (!LargeFiles.needsSteps(target)) {
      delete(path);
      return;
    }
    FileChannel file = FileChannel.open(target, StandardOpenOption.WRITE);
    try {
      delete(path);
    } catch (IOException e) {
      file.close();
      throw e;
    }
    steps.execute(() -> shrink(file, Optional.ofNullable(target.getParent()), steps));
  }

  /**
   * @param unforced the directory, in the first step
   */
  private static void shrink(FileChannel file, Optional<Path> unforced, Executor steps) {
    try {
      if (unforced.isPresent()) {
        // Otherwise a crash may bring the name back, with a short file.
        Directories.force(unforced.get());
      }
      if (LargeFiles.shrink(file)) {
        steps.execute(() -> shrink(file, Optional.empty(), steps));
        return;
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "a deleted file is freed at once: " + e.getMessage());
    }
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void forceDirectory(String directory) throws IOException {
    Directories.force(root.resolve(directory));
  }

  @Override
  public long usableBytes() throws IOException {
    return store().getUsableSpace();
  }

  @Override
  public long sizeBytes() throws IOException {
    return store().getTotalSpace();
  }

  private FileStore store() throws IOException {
    if (store.isEmpty()) {
      store = Optional.of(Files.getFileStore(root));
    }
    return store.get();
  }
}
