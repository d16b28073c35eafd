package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.FileSync;
import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * Lets only one {@code kv local} at a time start or watch a folder's nodes. The kernel releases the
 * lock, however its holder ends.
 */
final class FolderLock implements AutoCloseable {

  private final FileChannel file;

  private FolderLock(FileChannel file) {
    this.file = file;
  }

  static FolderLock take(ClusterFolder clusterFolder, CommandEnvironment commandEnvironment)
      throws IOException {
    createIfMissing(clusterFolder.data().toAbsolutePath());
    FileChannel file =
        FileChannel.open(
            clusterFolder.lock(),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    if (!isTaken(file)) {
      String holder = holder(file);
      file.close();
      throw new CommandFailedException(
          ExitCode.FAILED,
          "another kv local is running on " + clusterFolder.data() + holder,
          PasteableCommands.running(commandEnvironment, clusterFolder));
    }
    file.truncate(0);
    file.write(
        ByteBuffer.wrap(
            String.valueOf(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII)),
        0);
    return new FolderLock(file);
  }

  /** Parents get the usual mode, because they may come to hold more than this cluster. */
  private static void createIfMissing(Path data) throws IOException {
    if (!Files.isDirectory(data)) {
      FileSync.createFolders(Objects.requireNonNull(data.getParent()));
      Files.createDirectories(data, Directories.CLOSED_TO_OTHERS);
      FileSync.name(data);
    }
  }

  private static boolean isTaken(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException heldInThisProcess) {
      return false;
    }
  }

  private static String holder(FileChannel file) throws IOException {
    ByteBuffer pid = ByteBuffer.allocate(32);
    file.read(pid, 0);
    String text = new String(pid.array(), 0, pid.position(), StandardCharsets.US_ASCII);
    return text.isEmpty() ? "" : " (pid " + text + ")";
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
