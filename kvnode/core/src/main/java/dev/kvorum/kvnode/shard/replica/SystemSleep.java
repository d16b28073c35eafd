package dev.kvorum.kvnode.shard.replica;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Reads how long this machine has slept. The uptime of Linux includes sleep. */
final class SystemSleep {

  private static final System.Logger LOG = System.getLogger(SystemSleep.class.getName());

  /** It stays open, so that a node without free file descriptors can read it. */
  private static @Nullable RandomAccessFile uptime = open();

  private static long lastNanos;

  private SystemSleep() {}

  /** The lead of the uptime over the monotonic clock. It never changes on other systems. */
  static synchronized long nanos() {
    if (uptime != null) {
      try {
        var line = new byte[64];
        uptime.seek(0);
        int length = uptime.read(line);
        String seconds = new String(line, 0, Math.max(0, length), US_ASCII).split(" ", 2)[0];
        lastNanos = new BigDecimal(seconds).movePointRight(9).longValue() - System.nanoTime();
      } catch (IOException | NumberFormatException e) {
        uptime = null;
        LOG.log(
            System.Logger.Level.WARNING,
            "/proc/uptime can't be read, so a sleep counts as a step of the date: " + e);
      }
    }
    return lastNanos;
  }

  private static @Nullable RandomAccessFile open() {
    try {
      return new RandomAccessFile("/proc/uptime", "r");
    } catch (FileNotFoundException e) {
      return null; // this is not Linux
    }
  }
}
