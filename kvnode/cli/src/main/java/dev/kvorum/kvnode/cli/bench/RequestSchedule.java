package dev.kvorum.kvnode.cli.bench;

import java.time.Duration;

/** When a connection's next operation is due; its latency counts from there. */
@FunctionalInterface
interface RequestSchedule {

  /** A {@link System#nanoTime} value; the connection waits until then. */
  long nextStartNanos();

  /** Each operation is due as soon as the last one is answered. */
  static RequestSchedule closedLoop() {
    return System::nanoTime;
  }

  /**
   * One connection's share of a constant rate, in turn with the others. When responses are late,
   * the next start lies in the past: the latency then includes the client's wait, and a pause of a
   * node shows in all operations that were due during it (no coordinated omission).
   *
   * @param begin when the first operation of connection 0 is due
   * @param perSecond operations of all connections together
   */
  static RequestSchedule constantRate(long begin, int perSecond, int connection, int connections) {
    double interval = (double) Duration.ofSeconds(1).toNanos() / perSecond;
    return new RequestSchedule() {
      private long turn = connection;

      @Override
      public long nextStartNanos() {
        long start = begin + (long) (turn * interval);
        turn += connections;
        return start;
      }
    };
  }
}
