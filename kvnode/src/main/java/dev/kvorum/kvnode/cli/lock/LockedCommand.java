package dev.kvorum.kvnode.cli.lock;

import dev.kvorum.kvnode.cli.local.ProcessInfo;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The command that runs while a lock is held, and the processes that it has started. */
final class LockedCommand {

  private static final String TOKEN = "KVORUM_LOCK_TOKEN";
  private static final long POLL_MILLIS = 50;

  private final List<String> words;
  private final Lease lease;

  /** Guarded by this, like the other two. */
  private Optional<Process> process = Optional.empty();

  /** All that are to end. They may outlive the process that started them. */
  private final Set<ProcessHandle> ending = new LinkedHashSet<>();

  private boolean isStopped;

  LockedCommand(List<String> words, Lease lease) {
    this.words = words;
    this.lease = lease;
  }

  /**
   * Runs it to its end, or until the lock is at risk. Then it gets SIGTERM, and SIGKILL if it still
   * runs when another may soon hold the lock.
   *
   * @return its exit code
   */
  int run() throws InterruptedException {
    Optional<Process> started = start();
    if (started.isEmpty()) {
      return ExitCode.FAILED.number(); // nobody sees it: this process is ending
    }
    boolean isLate = false;
    while (!hasEnded(started.get())) {
      if (!isLate && lease.isAtRisk()) {
        isLate = true;
        stop();
      }
      if (lease.isOver()) {
        kill();
        break;
      }
    }
    if (isLate) {
      throw new CommandFailedException(
          ExitCode.LOCK_LOST,
          "the command was ended, as its lock could not be renewed: " + lease.problem(),
          "");
    }
    return started.get().exitValue();
  }

  /**
   * Ends it with SIGTERM, or keeps it from being started. A process that it starts from now on, to
   * clean up, may run to its end.
   */
  synchronized void stop() {
    isStopped = true;
    process.map(Process::toHandle).ifPresent(ending::add);
    findStarted();
    ending.forEach(ProcessHandle::destroy);
  }

  private synchronized void kill() {
    findStarted();
    ending.forEach(ProcessHandle::destroyForcibly);
  }

  /**
   * Adds each process after the one that has started it: a shell whose program ends first begins
   * the next one.
   */
  private void findStarted() {
    Set<ProcessHandle> found = new LinkedHashSet<>();
    for (ProcessHandle known : ending) {
      if (known.isAlive() && found.add(known)) {
        known.descendants().forEach(found::add);
      }
    }
    ending.addAll(found);
  }

  private synchronized Optional<Process> start() {
    if (lease.isAtRisk()) {
      throw new CommandFailedException(
          ExitCode.LOCK_LOST,
          "it took so long to get the lock that another may have it by now",
          "The command was not run.");
    }
    if (!isStopped) {
      ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
      builder.environment().put(TOKEN, lease.token());
      try {
        process = Optional.of(builder.start());
      } catch (IOException notStarted) {
        throw CommandFailedException.usage(String.valueOf(notStarted.getMessage()), "");
      }
    }
    return process;
  }

  /** Waits for a moment first. */
  private boolean hasEnded(Process root) throws InterruptedException {
    if (!root.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      return false;
    }
    synchronized (this) {
      findStarted();
      if (ending.stream().noneMatch(LockedCommand::isRunning)) {
        return true;
      }
    }
    Thread.sleep(POLL_MILLIS);
    return false;
  }

  /** A zombie isn't: in a container there may be nobody to collect it. */
  private static boolean isRunning(ProcessHandle handle) {
    return handle.isAlive() && ProcessInfo.of(handle.pid()).isPresent();
  }
}
