package dev.kvorum.kvnode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Ports for nodes that a test starts. Each JVM has a block of its own while it runs, below the
 * range of outgoing connections. So a port that was free is still free when a node opens it.
 */
public final class FreePorts {

  private static final int FIRST = 12_000;
  private static final int BLOCKS = 36;
  private static final int BLOCK_SIZE = 500;

  /**
   * @param lock kept open: if it was collected, another JVM would take the same ports
   */
  private record Block(int first, FileChannel lock) {}

  private static final Block BLOCK = takeBlock();
  private static int taken;

  private FreePorts() {}

  /** The first of this many free ports in a row. */
  public static synchronized int first(int count) {
    for (int tries = 0; tries < 2 * BLOCK_SIZE; tries++) {
      if (taken + count > BLOCK_SIZE) {
        taken = 0;
      }
      int first = BLOCK.first() + taken;
      if (areFree(first, count)) {
        taken += count;
        return first;
      }
      taken++;
    }
    throw new IllegalStateException("no " + count + " free ports from " + BLOCK.first() + " on");
  }

  private static boolean areFree(int first, int count) {
    for (int port = first; port < first + count; port++) {
      try {
        new ServerSocket(port).close();
      } catch (IOException e) {
        return false;
      }
    }
    return true;
  }

  /** Takes a block by locking a file; the lock ends with this process, however it ends. */
  private static Block takeBlock() {
    Path folder = Path.of(System.getProperty("java.io.tmpdir"));
    try {
      for (int i = 0; i < BLOCKS; i++) {
        var file =
            FileChannel.open(
                folder.resolve("kvorum-test-ports-" + System.getProperty("user.name") + "-" + i),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        if (file.tryLock() != null) {
          return new Block(FIRST + i * BLOCK_SIZE, file);
        }
        file.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new IllegalStateException("all blocks of ports are taken");
  }
}
