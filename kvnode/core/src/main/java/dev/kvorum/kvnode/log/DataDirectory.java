package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * The data directory of a node, locked for this process. It contains {@code lock}, {@code
 * node.json}, {@code wal/} and the files of other packages.
 */
public final class DataDirectory implements Closeable {

  private static final System.Logger LOG = System.getLogger(DataDirectory.class.getName());
  static final String LOCK = "lock";

  /** The history of the disk's repairs, which a new node on it takes over. */
  public static final String REPAIRS = "repairs.json";

  /** The file that marks the directory of a node that its cluster has removed. */
  public static final String REMOVED = "removed";

  private static final Path MACHINE_BOOT = Path.of("/proc/sys/kernel/random/boot_id");

  private final Path folder;
  private final FileChannel lock;
  private final Disk disk;
  private final NodeIdentityStore home;

  private DataDirectory(Path folder, FileChannel lock, Disk disk, NodeIdentityStore home) {
    this.folder = folder;
    this.lock = lock;
    this.disk = disk;
    this.home = home;
  }

  /**
   * Creates the directory if its parent exists, locks it, and increments the boot counter.
   *
   * @throws DataDirectoryException if it can't be used; the message says what to do
   */
  public static DataDirectory open(Path path) {
    Path folder = path.toAbsolutePath().normalize();
    try {
      create(folder);
      FileChannel lock = lock(folder);
      var disk = new RealDisk(folder);
      DiskSpaceMonitor.releaseIfFull(disk);
      return enter(folder, lock, disk);
    } catch (IOException e) {
      throw unusable(folder, e);
    }
  }

  static DataDirectoryException unusable(Path folder, IOException e) {
    String why =
        e instanceof AccessDeniedException
            ? "is not this user's to write in: give its volume to the user that the node runs as,"
                + " for which a KVCluster has spec.storage.chown: true"
            : "can't be written: check that the volume is mounted read-write and has space";
    return new DataDirectoryException("the data directory " + folder + " " + why, e);
  }

  /**
   * Creates a node id in an empty directory, or reads the existing one. The node hasn't started
   * then.
   */
  public static long format(Path path) {
    Path folder = path.toAbsolutePath().normalize();
    try {
      create(folder);
      try (FileChannel _ = lock(folder)) {
        var disk = new RealDisk(folder);
        new DataQuarantine(folder).finish();
        return NodeIdentityStore.format(disk, DataDirectory::newNodeId);
      }
    } catch (IOException e) {
      throw unusable(folder, e);
    }
  }

  /**
   * Moves the node's files into a subdirectory of this name, which is kept, and starts as a new
   * node. If a crash interrupts this, the next {@link #open} completes it. No file may be in use,
   * and this object can't be used afterwards.
   */
  public DataDirectory quarantine(String name) throws IOException {
    new DataQuarantine(folder).begin(name);
    return enter(folder, lock, disk);
  }

  public Disk disk() {
    return disk;
  }

  public NodeIdentityStore home() {
    return home;
  }

  /**
   * Unlocks the directory. After a clean stop the caller has called {@link
   * NodeIdentityStore#recordCleanStop} before.
   */
  @Override
  public void close() throws IOException {
    lock.close();
  }

  private static DataDirectory enter(Path folder, FileChannel lock, Disk disk) throws IOException {
    try {
      new DataQuarantine(folder).finish();
      NodeIdentityStore home =
          NodeIdentityStore.open(disk, machineBoot(), DataDirectory::newNodeId);
      return new DataDirectory(folder, lock, disk, home);
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static long newNodeId() {
    return new SecureRandom().nextLong();
  }

  private static void create(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      return;
    }
    try {
      Directories.make(folder);
    } catch (NoSuchFileException e) {
      throw new DataDirectoryException(
          "the data directory "
              + folder
              + " can't be made, because "
              + folder.getParent()
              + " doesn't exist: create it, mount the volume, or name another directory");
    } catch (FileAlreadyExistsException e) {
      throw new DataDirectoryException(folder + " is a file: name a directory for the data");
    }
  }

  private static FileChannel lock(Path folder) throws IOException {
    FileChannel channel =
        FileChannel.open(
            folder.resolve(LOCK),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    Optional<FileLock> lock;
    try {
      lock = Optional.ofNullable(channel.tryLock());
    } catch (OverlappingFileLockException e) {
      // The channel stays open: by POSIX, closing it would release the lock of the other user in
      // this process.
      throw inUse(folder, "this process");
    }
    if (lock.isEmpty()) {
      String holder = holder(channel);
      channel.close();
      throw inUse(folder, holder);
    }
    notePid(channel);
    return channel;
  }

  /**
   * Writes the process id into the lock file, for the error message of a second process. On a full
   * disk it is missing.
   */
  private static void notePid(FileChannel channel) {
    try {
      channel.truncate(0);
      String pid = Long.toString(ProcessHandle.current().pid());
      channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.UTF_8)), 0);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "the process id can't be written to the lock file", e);
    }
  }

  private static DataDirectoryException inUse(Path folder, String holder) {
    return new DataDirectoryException(
        "the data directory "
            + folder
            + " is in use by "
            + holder
            + ": stop it, or name another directory for this node");
  }

  private static String holder(FileChannel channel) throws IOException {
    ByteBuffer pid = ByteBuffer.allocate(Long.BYTES * 3);
    int bytes = channel.read(pid, 0);
    return bytes > 0
        ? "process " + new String(pid.array(), 0, bytes, StandardCharsets.UTF_8).strip()
        : "another process";
  }

  private static Optional<String> machineBoot() {
    try {
      return Optional.of(Files.readString(MACHINE_BOOT).strip());
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
