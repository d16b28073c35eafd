package dev.kvorum.kvnode.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The pid of a node and the start time of its process. The system may have given the pid to another
 * process since, which must not be stopped.
 *
 * <p>The pid has a line of its own, so that {@code kill -9 $(head -1 data/node1/pid)} works. A
 * command that stops the node adds {@code stopping} to the file first, and removes the file
 * afterwards. A file without that line whose process is gone means that the node died.
 */
record PidFile(Path path) {

  private static final String STOPPING = "stopping";
  private static final Duration KILL_TAKES_MAX = Duration.ofSeconds(10);
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  void write(long pid) throws IOException {
    String started = ProcessInfo.of(pid).map(ProcessInfo::started).orElse("gone");
    Path aside = path.resolveSibling("pid.new");
    Files.writeString(aside, pid + "\n" + started + "\n");
    Files.move(aside, path, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Called before the node is told to stop, so that its end doesn't count as a crash. */
  void markStopping() throws IOException {
    Files.writeString(path, STOPPING + "\n", StandardOpenOption.APPEND);
  }

  void delete() throws IOException {
    Files.deleteIfExists(path);
  }

  /**
   * Waits until the process has ended; then its ports and its disk are free.
   *
   * @param deadline by {@link System#nanoTime}
   * @return its pid, if it has not ended by then
   */
  Optional<Long> awaitEnd(long deadline) throws IOException {
    Optional<Long> pid = state().livePid();
    while (pid.isPresent() && state().livePid().equals(pid)) {
      if (System.nanoTime() - deadline >= 0) {
        return pid;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return Optional.empty();
  }

  /** The same for a process that was killed, which first has to free its memory. */
  Optional<Long> awaitKilled() throws IOException {
    return awaitEnd(System.nanoTime() + KILL_TAKES_MAX.toNanos());
  }

  NodeProcessState state() throws IOException {
    List<String> lines = lines();
    if (lines.size() < 2 || !lines.getFirst().matches("\\d{1,18}")) {
      return new NodeProcessState.Stopped();
    }
    long pid = Long.parseLong(lines.get(0));
    Optional<ProcessInfo> info =
        ProcessInfo.withState(pid).filter(seen -> seen.started().equals(lines.get(1)));
    if (info.isPresent()) {
      return info.get().isPaused()
          ? new NodeProcessState.Paused(pid)
          : new NodeProcessState.Running(pid);
    }
    if (!lines().equals(lines)) {
      return state(); // it was stopped between the two reads
    }
    return lines.contains(STOPPING)
        ? new NodeProcessState.Stopped()
        : new NodeProcessState.Died(pid);
  }

  /** Empty where there is no file. */
  private List<String> lines() throws IOException {
    try {
      return Files.readAllLines(path);
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }
}
