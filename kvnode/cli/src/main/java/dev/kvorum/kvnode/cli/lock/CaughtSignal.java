package dev.kvorum.kvnode.cli.lock;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A signal that this process has received.
 *
 * @param wentToGroup whether its whole process group has received it, as with Ctrl-C
 */
record CaughtSignal(int number, boolean wentToGroup) {

  /** Shells and the JDK add this to the number of the signal that has killed a process. */
  static final int EXIT_BASE = 128;

  private static final String IGNORED = "SigIgn:";

  /** Whether it asks the whole job to end. The meaning of the others is up to the command. */
  boolean isTermination() {
    return number == Libc.SIGINT || number == Libc.SIGTERM || number == Libc.SIGHUP;
  }

  int exitCode() {
    return EXIT_BASE + number;
  }

  /** Sends it to a process that doesn't have it yet. */
  void forwardTo(ProcessHandle process) {
    if (!wentToGroup || !Libc.isInOurGroup(process)) {
      Libc.kill(process, number);
    }
  }

  /** Whether a worker has no reason to end after this termination signal. */
  boolean hasMissed(ProcessHandle worker) {
    return (wentToGroup && !Libc.isInOurGroup(worker))
        || (number != Libc.SIGTERM && mayBeIgnoredBy(worker));
  }

  /** A script's background jobs ignore SIGINT, and those of nohup SIGHUP. */
  private boolean mayBeIgnoredBy(ProcessHandle process) {
    Path status = Path.of("/proc/" + process.pid() + "/status");
    try {
      return Files.readAllLines(status, StandardCharsets.ISO_8859_1).stream()
          .filter(line -> line.startsWith(IGNORED))
          .map(line -> new BigInteger(line.substring(IGNORED.length()).strip(), 16))
          .allMatch(mask -> mask.testBit(number - 1));
    } catch (IOException endedOrNoProc) {
      return true;
    }
  }
}
