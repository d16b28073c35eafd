package dev.kvorum.kvnode.cli.local;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * A process as the system sees it.
 *
 * @param state R, S, T and so on, as in {@code man 5 proc}: of its first thread, where it has more
 * @param threads those that have not ended, and the first one in any case
 * @param started the start time: it differs between processes that get the same pid
 */
public record ProcessInfo(char state, int threads, String started) {

  private static final Path PROC = Path.of("/proc");
  private static final int THREADS_FIELD = 17;
  private static final int STARTED_FIELD = 19;

  /**
   * Empty where no such process runs; one that has ended and waits for its parent counts as gone.
   */
  public static Optional<ProcessInfo> of(long pid) {
    Optional<ProcessInfo> info = hasProc() ? fromProc(pid) : fromJdk(pid);
    return info.filter(seen -> !seen.hasEnded());
  }

  /** As {@link #of}, and it recognizes a paused process without /proc, too. */
  static Optional<ProcessInfo> withState(long pid) {
    return hasProc() ? of(pid) : withoutProc(pid);
  }

  /** False on macOS. */
  static boolean hasProc() {
    return Files.isDirectory(PROC.resolve("self"));
  }

  /**
   * A process ends with its last thread, and no sooner. Otherwise:
   *
   * <ol>
   *   <li>a process of many threads is killed, and its first thread is the first one to end;
   *   <li>the process is shown as a zombie, while the others still hold its ports and files;
   *   <li>it is taken for gone, and the next start finds the ports taken.
   * </ol>
   */
  boolean hasEnded() {
    return state == 'X' || (state == 'Z' && threads <= 1);
  }

  boolean isPaused() {
    return state == 'T' || state == 't';
  }

  /** The start time is in clock ticks since boot, which changes of the clock don't affect. */
  private static Optional<ProcessInfo> fromProc(long pid) {
    try {
      String stat = Files.readString(PROC.resolve(pid + "/stat"), StandardCharsets.ISO_8859_1);
      return Optional.of(ofStat(stat));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  /** From a line as {@code /proc/PID/stat} has it. */
  static ProcessInfo ofStat(String stat) {
    // The command's name is in parentheses and may hold anything, parentheses too.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return new ProcessInfo(
        fields[0].charAt(0),
        Integer.parseInt(fields[THREADS_FIELD]),
        "tick " + fields[STARTED_FIELD]);
  }

  static Optional<ProcessInfo> withoutProc(long pid) {
    return fromJdk(pid)
        .map(
            seen ->
                new ProcessInfo(stateFromPs(pid).orElse(seen.state), seen.threads, seen.started))
        .filter(seen -> !seen.hasEnded());
  }

  /** Empty also where a sandbox forbids ps: nodes must still start and stop there. */
  private static Optional<Character> stateFromPs(long pid) {
    var ps =
        new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(pid))
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    try (InputStream out = ps.start().getInputStream()) {
      String state = new String(out.readAllBytes(), StandardCharsets.US_ASCII).strip();
      return state.isEmpty() ? Optional.empty() : Optional.of(state.charAt(0));
    } catch (IOException unavailable) {
      return Optional.empty();
    }
  }

  private static Optional<ProcessInfo> fromJdk(long pid) {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .map(
            handle ->
                new ProcessInfo(
                    'R', 1, handle.info().startInstant().map(Instant::toString).orElse("unknown")));
  }
}
