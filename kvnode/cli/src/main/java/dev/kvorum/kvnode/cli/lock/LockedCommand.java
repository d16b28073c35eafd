package dev.kvorum.kvnode.cli.lock;

import dev.kvorum.client.Lock;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The command that runs while a lock is held, and its workers: the processes that it starts. */
final class LockedCommand {

  /** What becomes of workers that outlive a command that nobody has interrupted. */
  enum Workers {
    AWAIT,
    LEAVE
  }

  private static final String TOKEN = "KVORUM_LOCK_TOKEN";
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int POLLS_PER_SCAN = 20;
  private static final int SIGNAL_MAX = 31;

  private final List<String> words;
  private final Lock lock;
  private final CommandEnvironment commandEnvironment;
  private final SignalQueue signals;
  private final ProcessTree tree = new ProcessTree();
  private final Watchdog watchdog = new Watchdog();
  private final Set<ProcessHandle> terminated = new HashSet<>();

  /**
   * The sessions in which workers hold the lock: ours, and those that they had at an interruption.
   * A daemon in another one, such as the connection that ssh keeps, would hold it for ever.
   */
  private final Set<Integer> sessions = new HashSet<>();

  /** The last signal that has asked the job to end. */
  private Optional<CaughtSignal> termination = Optional.empty();

  /** While this is true, the watchdog must stay armed and the lock must not be released. */
  private boolean mayStillRun;

  LockedCommand(List<String> words, Lock lock, CommandEnvironment commandEnvironment) {
    this.words = words;
    this.lock = lock;
    this.commandEnvironment = commandEnvironment;
    signals = new SignalQueue(() -> !lock.isHeld());
  }

  /**
   * Runs it and its workers to their end, and returns the exit code.
   *
   * @throws CommandFailedException if they were ended because the lock was at risk
   */
  int run(Workers workers) throws InterruptedException {
    try (signals) {
      if (commandEnvironment.ownsProcess()) {
        signals.install();
        tree.adoptOrphans(child -> signals.isCanary(child) || watchdog.is(child));
      }
      ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
      CallerEnvironment.restore(builder.environment());
      builder.environment().put(TOKEN, lock.token().toString());
      builder.environment().put(AbandonedCommand.RUN_VARIABLE, watchdog.runId());
      termination = signals.poll().stream().findFirst();
      if (termination.isPresent()) {
        return termination.get().exitCode();
      }
      return supervise(builder, workers);
    } finally {
      if (!mayStillRun) {
        watchdog.disarm();
      }
    }
  }

  /** Whether {@link #run} has failed, and could not end the command either. */
  boolean mayStillRun() {
    return mayStillRun;
  }

  boolean wasAskedToEndBy(int signal) {
    return termination.filter(caught -> caught.number() == signal).isPresent();
  }

  private int supervise(ProcessBuilder builder, Workers workers) throws InterruptedException {
    mayStillRun = true;
    try {
      int code = awaitWorkers(awaitCommand(start(builder)), workers);
      mayStillRun = false;
      return code;
    } catch (CommandFailedException notStartedOrEnded) {
      mayStillRun = false;
      throw notStartedOrEnded;
    } finally {
      if (mayStillRun) {
        endAfterFailure();
      }
    }
  }

  /**
   * If this fails too, as for lack of memory, the watchdog ends the command when kv has exited. The
   * deadline is fixed, because the lock is still being renewed.
   */
  private void endAfterFailure() throws InterruptedException {
    long deadlineNanos = System.nanoTime() + lock.timeLeft().toNanos();
    List<ProcessHandle> left =
        tree.end(() -> System.nanoTime() - deadlineNanos >= 0, () -> Thread.sleep(POLL));
    mayStillRun = !left.isEmpty();
    report(
        left.isEmpty()
            ? "kv has failed, so its command was ended"
            : "kv has failed, and these processes still run, perhaps as another user: "
                + ProcessTree.ids(left));
  }

  private Process start(ProcessBuilder builder) {
    if (!lock.isHeld()) {
      throw new CommandFailedException(
          ExitCode.LOCK_LOST,
          "it took so long to get the lock that another may have it by now",
          "The command was not run.");
    }
    try {
      watchdog.watch(List.of(), lock.timeLeft());
      return builder.start();
    } catch (IOException notStarted) {
      throw CommandFailedException.usage(String.valueOf(notStarted.getMessage()), "");
    }
  }

  private int awaitCommand(Process command) throws InterruptedException {
    tree.add(command);
    List<ProcessHandle> recipients = List.of(command.toHandle());
    tellWatchdog(recipients);
    for (long polls = 0; !command.waitFor(POLL); polls++) {
      checkLease();
      signals.poll().forEach(signal -> forward(signal, recipients));
      if (polls % POLLS_PER_SCAN == 0) {
        scan();
      }
    }
    // The command may have died of a Ctrl-C that this process has yet to see.
    signals.drain().forEach(signal -> forward(signal, recipients));
    return command.exitValue();
  }

  /** Returns the command's exit code, or that of a signal that has interrupted the wait. */
  private int awaitWorkers(int commandCode, Workers workers) throws InterruptedException {
    if (workers == Workers.LEAVE && termination.isEmpty()) {
      return commandCode;
    }
    int code = commandCode;
    boolean wasKilled =
        code > CaughtSignal.EXIT_BASE && code <= CaughtSignal.EXIT_BASE + SIGNAL_MAX;
    addSessionsOf(List.of(ProcessHandle.current()));
    if (wasKilled && termination.isEmpty()) {
      addSessionsOf(scan());
    }
    List<ProcessHandle> left = List.of();
    for (long polls = 0; ; polls++) {
      if (polls % POLLS_PER_SCAN == 0 || left.stream().anyMatch(ProcessTree::hasEnded)) {
        scan();
        left = tree.roots().stream().filter(this::holdsLock).toList();
        if (wasKilled || termination.isPresent()) {
          terminate(left.stream().filter(this::needsSigterm).toList());
        }
      }
      if (left.isEmpty()) {
        return code;
      }
      if (polls == POLLS_PER_SCAN) {
        report(
            "the command has ended, and the lock is held until its workers end: "
                + ProcessTree.ids(left));
      }
      checkLease();
      Thread.sleep(POLL);
      for (CaughtSignal signal : signals.poll()) {
        forward(signal, signal.wentToGroup() ? List.of() : left);
        code = signal.isTermination() ? signal.exitCode() : code;
      }
    }
  }

  /** A termination signal goes to all, as from a terminal: a shell would wait for its program. */
  private void forward(CaughtSignal signal, List<ProcessHandle> recipients) {
    if (signal.isTermination()) {
      termination = Optional.of(signal);
      addSessionsOf(scan());
    }
    boolean isForAll = signal.isTermination() && !signal.wentToGroup();
    (isForAll ? scan() : recipients).forEach(signal::forwardTo);
  }

  private List<ProcessHandle> scan() {
    List<ProcessHandle> members = tree.scan();
    tellWatchdog(members);
    return members;
  }

  /** A failure doesn't end the command, which still has its lock. The next scan tries again. */
  private void tellWatchdog(List<ProcessHandle> members) {
    try {
      watchdog.watch(members, lock.timeLeft());
    } catch (IOException e) {
      report("if kv were killed now, nothing would end the command: " + e.getMessage());
    }
  }

  private void addSessionsOf(List<ProcessHandle> processes) {
    processes.stream().map(Libc::sessionOf).forEach(sessions::add);
  }

  private boolean holdsLock(ProcessHandle worker) {
    return sessions.contains(Libc.sessionOf(worker));
  }

  /** A second signal would cut the clean-up of a worker short. */
  private boolean needsSigterm(ProcessHandle worker) {
    return !ProcessTree.hasEnded(worker)
        && !terminated.contains(worker)
        && termination.map(signal -> signal.hasMissed(worker)).orElse(true);
  }

  private void terminate(List<ProcessHandle> workers) {
    if (!workers.isEmpty()) {
      List<ProcessHandle> all = tree.withDescendants(workers);
      terminated.addAll(all);
      all.forEach(ProcessHandle::destroy);
      report("the command was interrupted, so its workers get SIGTERM: " + ProcessTree.ids(all));
    }
  }

  /** Sends SIGTERM if the lock is at risk, and SIGKILL when another may soon hold it. */
  private void checkLease() throws InterruptedException {
    if (lock.isHeld()) {
      return;
    }
    String reason = "its lock could not be renewed: " + lock.lost().join();
    List<ProcessHandle> left =
        tree.end(
            () -> lock.timeLeft().isZero(),
            () -> {
              Thread.sleep(POLL);
              signals.poll().forEach(signal -> forward(signal, tree.roots()));
            });
    throw left.isEmpty()
        ? new CommandFailedException(ExitCode.LOCK_LOST, "the command was ended, as " + reason, "")
        : new CommandFailedException(
            ExitCode.LOCK_LOST,
            "the command could not be ended, although " + reason,
            "These processes still run, perhaps as another user: " + ProcessTree.ids(left));
  }

  private void report(String message) {
    commandEnvironment.err().println("kv lock: " + message);
  }
}
