package dev.kvorum.kvnode.cli.lock;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.kvorum.kvnode.cli.local.ProcessInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The program that ends a command and its workers after their {@code kv lock} was killed. {@link
 * Watchdog} starts it. It treats them as after a lost lock: SIGTERM at once, and SIGKILL before
 * another may hold the lock.
 */
final class AbandonedCommand {

  /**
   * Has another value in each run, and workers inherit it. On Linux it reveals a worker whose
   * parent has ended since {@code kv lock} last looked.
   */
  static final String RUN_VARIABLE = "KV_LOCK_RUN";

  /**
   * Keeps the arguments within the system's limit. Only the oldest processes are named. The others
   * are found as their descendants.
   */
  private static final int PROCESSES_MAX = 2_000;

  private static final Duration POLL = Duration.ofMillis(50);

  private AbandonedCommand() {}

  /** The deadline is a {@link System#nanoTime}, which all JVMs of a machine read from one clock. */
  static List<String> arguments(String runId, Duration timeLeft, List<ProcessHandle> processes) {
    long deadlineNanos = System.nanoTime() + timeLeft.toNanos();
    List<String> words = new ArrayList<>(List.of(runId, Long.toString(deadlineNanos)));
    processes.stream()
        .limit(PROCESSES_MAX)
        .flatMap(process -> identity(process).stream())
        .forEach(words::add);
    return words;
  }

  /** Takes the {@link #arguments}. There are none if {@code kv lock} had started no command. */
  static void main(String[] arguments) throws InterruptedException {
    if (arguments.length == 0) {
      return;
    }
    String entry = RUN_VARIABLE + "=" + arguments[0] + "\0";
    long deadlineNanos = Long.parseLong(arguments[1]);
    Set<String> named = Set.copyOf(List.of(arguments).subList(2, arguments.length));
    var tree = new ProcessTree();
    tree.include(
        process ->
            identity(process).filter(named::contains).isPresent()
                || environment(process).contains(entry));
    List<ProcessHandle> left =
        tree.end(() -> System.nanoTime() - deadlineNanos >= 0, () -> Thread.sleep(POLL));
    System.err.println(
        left.isEmpty()
            ? "kv lock: kv was killed, so its command was ended"
            : "kv lock: kv was killed, and these processes still run, perhaps as another user: "
                + ProcessTree.ids(left));
  }

  /** The start time keeps a later process with the same id safe. */
  private static Optional<String> identity(ProcessHandle process) {
    return ProcessInfo.of(process.pid())
        .map(info -> process.pid() + "@" + info.started().replace(' ', '-'));
  }

  private static String environment(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid() + "/environ"), ISO_8859_1);
    } catch (IOException _) {
      return ""; // it has ended or belongs to another user, or this is macOS
    }
  }
}
