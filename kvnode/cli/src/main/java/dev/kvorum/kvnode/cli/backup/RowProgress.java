package dev.kvorum.kvnode.cli.backup;

import java.io.PrintStream;
import java.time.Duration;

/** Tells every few seconds how many rows a long step has done. */
final class RowProgress {

  private static final long EVERY_NANOS = Duration.ofSeconds(5).toNanos();

  private final PrintStream err;
  private final String step;
  private long toldNanos = System.nanoTime();
  private long rows;

  /**
   * @param step such as {@code default: read back}
   */
  RowProgress(PrintStream err, String step) {
    this.err = err;
    this.step = step;
  }

  void add(long more) {
    rows += more;
    long now = System.nanoTime();
    if (now - toldNanos >= EVERY_NANOS) {
      toldNanos = now;
      err.println(step + " " + BackupSummary.rows(rows));
    }
  }

  long rows() {
    return rows;
  }
}
