package dev.kvorum.kvnode.clock;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.math.BigDecimal;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads how long this machine has slept. The uptime of Linux includes sleep. Thread-safe. */
final class SystemSleep {

  private static final System.Logger LOG = System.getLogger(SystemSleep.class.getName());

  static final SystemSleep OF_MACHINE = new SystemSleep(Path.of("/proc/uptime"));

  /** It stays open, so that a node without free file descriptors can read it. */
  private @Nullable RandomAccessFile uptime;

  private long lastNanos;

  SystemSleep(Path uptimeFile) {
    uptime = open(uptimeFile);
  }

  /** The lead of the uptime over the monotonic clock. It never changes on other systems. */
  synchronized long nanos() {
    if (uptime != null) {
      try {
        String seconds = line(uptime).split(" ", 2)[0];
        lastNanos = new BigDecimal(seconds).movePointRight(9).longValue() - System.nanoTime();
      } catch (IOException | NumberFormatException e) {
        uptime = null;
        warn(e);
      }
    }
    return lastNanos;
  }

  private static @Nullable RandomAccessFile open(Path file) {
    try {
      return isOfGvisor(file) ? null : new RandomAccessFile(file.toFile(), "r");
    } catch (FileNotFoundException e) {
      return null; // this is not Linux
    } catch (IOException e) {
      warn(e);
      return null;
    }
  }

  /**
   * The sandbox gVisor computes its uptime from the date. A step of that date would look like a
   * sleep, and move the node's date without a majority. The second number of the file, the idle
   * time, gives gVisor away: it is always 0.
   */
  private static boolean isOfGvisor(Path file) throws IOException {
    try (var uptime = new RandomAccessFile(file.toFile(), "r")) {
      return line(uptime).endsWith(" 0.00");
    }
  }

  private static String line(RandomAccessFile uptime) throws IOException {
    var line = new byte[64];
    uptime.seek(0);
    int length = uptime.read(line);
    return new String(line, 0, Math.max(0, length), US_ASCII).strip();
  }

  private static void warn(Exception cause) {
    LOG.log(
        System.Logger.Level.WARNING,
        "/proc/uptime can't be read, so a sleep counts as a step of the date: " + cause);
  }
}
