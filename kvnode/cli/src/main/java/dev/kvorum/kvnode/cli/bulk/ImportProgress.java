package dev.kvorum.kvnode.cli.bulk;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.OptionalLong;

/** Shows each second on a terminal how far an import is. */
final class ImportProgress implements Runnable {

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final double NANOS_PER_SECOND = 1e9;
  private static final String CLEAR_LINE = "\r\u001b[K";

  private final ImportState state;
  private final OptionalLong lines;
  private final PrintStream screen;
  private final long beginNanos = System.nanoTime();

  /**
   * @param lines how many there are to write, where that is known
   */
  ImportProgress(ImportState state, OptionalLong lines, PrintStream screen) {
    this.state = state;
    this.lines = lines;
    this.screen = screen;
  }

  @Override
  public void run() {
    while (!state.isStopped()) {
      screen.print(CLEAR_LINE + text(state.written(), lines, seconds()) + waiting());
      screen.flush();
      state.pause(INTERVAL);
    }
    screen.print(CLEAR_LINE);
    screen.flush();
  }

  private String waiting() {
    return state.waitsFor().map(reason -> ", waiting: " + reason).orElse("");
  }

  double seconds() {
    return (System.nanoTime() - beginNanos) / NANOS_PER_SECOND;
  }

  static String text(long written, OptionalLong lines, double seconds) {
    String rate = String.format(Locale.ROOT, "%d lines, %.0f/s", written, written / seconds);
    return lines.isPresent() && lines.getAsLong() > 0
        ? rate + ", " + 100 * written / lines.getAsLong() + " %"
        : rate;
  }
}
