package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.EngineFileNames;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import dev.kvorum.kvnode.engine.disk.OwnFiles;
import dev.kvorum.kvnode.engine.disk.ReferenceCount;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import dev.kvorum.kvnode.engine.disk.Trash;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The directory of a store, with one directory for each replica. It is locked until the last table
 * is closed, because a library damages files that are open twice.
 */
final class StoreDirectory {

  private static final String LOCK = "LOCK";
  private static final OwnFiles VOID_MARKS = OwnFiles.named(EngineFileNames.VOID_MARK);

  private final Path root;
  private final FileChannel lock;
  private final ReferenceCount referenceCount = new ReferenceCount(this::unlock);

  private StoreDirectory(Path root, FileChannel lock) {
    this.root = root;
    this.lock = lock;
  }

  /**
   * Creates the directory if it is missing and deletes what crashes have left. The parent must
   * exist.
   */
  static StoreDirectory open(Path root) {
    try {
      Directories.make(root);
      StoreDirectory storeDirectory = new StoreDirectory(root, lock(root));
      try {
        storeDirectory.clear();
        return storeDirectory;
      } catch (IOException | RuntimeException e) {
        storeDirectory.release();
        throw e;
      }
    } catch (IOException e) {
      throw FileErrors.of("opening the engines in " + root, e);
    }
  }

  Path root() {
    return root;
  }

  void acquire() {
    if (!referenceCount.tryAcquire()) {
      throw new IllegalStateException("the engines in " + root + " are closed");
    }
  }

  void release() {
    referenceCount.release();
  }

  boolean isInUse() {
    return referenceCount.isUsed();
  }

  /** The replicas in this directory, each with its current generation. */
  Map<Long, GenerationDirectory> currentGenerations() {
    Map<Long, GenerationDirectory> newest = new HashMap<>();
    for (ReplicaName name : names()) {
      GenerationDirectory generationDirectory = new GenerationDirectory(this, name);
      if (generationDirectory.isValid()) {
        newest.merge(name.replica(), generationDirectory, StoreDirectory::newer);
      }
    }
    return newest;
  }

  /** The directory for the next generation of a replica, numbered above all existing ones. */
  GenerationDirectory next(long replica) {
    return names().stream()
        .filter(name -> name.replica() == replica)
        .max(Comparator.comparing(ReplicaName::generation))
        .map(name -> new GenerationDirectory(this, name.next()))
        .orElseGet(() -> new GenerationDirectory(this, new ReplicaName(replica, 0)));
  }

  private static GenerationDirectory newer(GenerationDirectory one, GenerationDirectory other) {
    return one.name().generation() > other.name().generation() ? one : other;
  }

  private void clear() throws IOException {
    entries().forEach(Trash::resume);
    Map<Long, GenerationDirectory> newest = currentGenerations();
    for (ReplicaName name : names()) {
      GenerationDirectory generationDirectory = new GenerationDirectory(this, name);
      if (!generationDirectory.isValid()) {
        generationDirectory.delete();
      } else if (!Objects.requireNonNull(newest.get(name.replica())).name().equals(name)) {
        generationDirectory.keepFiles(); // the newer one may be unfinished, and have lost its mark
        generationDirectory.delete();
      }
    }
    for (Path mark : VOID_MARKS.list(root)) {
      Files.delete(mark); // its directory was never created, or is deleted
    }
    Directories.force(root);
  }

  private List<ReplicaName> names() {
    try {
      return entries().stream()
          .map(entry -> entry.getFileName().toString().getBytes(StandardCharsets.UTF_8))
          .flatMap(name -> ReplicaName.parse(name).stream())
          .toList();
    } catch (IOException e) {
      throw FileErrors.of("listing the engines in " + root, e);
    }
  }

  private List<Path> entries() throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      return entries.toList();
    }
  }

  private static FileChannel lock(Path root) throws IOException {
    FileChannel channel =
        FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() != null) {
        return channel;
      }
    } catch (OverlappingFileLockException e) { // by this process
      channel.close();
      throw inUse(root);
    }
    channel.close();
    throw inUse(root);
  }

  private static EngineException inUse(Path root) {
    return new EngineException(Reason.FAILED, "the engines in " + root + " are in use already");
  }

  private void unlock() {
    try {
      lock.close();
    } catch (IOException e) {
      throw FileErrors.of("closing the engines in " + root, e);
    }
  }
}
