package dev.kvorum.kvnode.cli.lock;

import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.OutcomeUnknownException;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.kvnode.cli.keys.KeyEncoding;
import dev.kvorum.kvnode.cli.shell.CallFailures;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.Durations;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.text.TtlText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv lock}: runs a command that no other may run at the same time. */
@Command(
    name = "lock",
    description = {
      "Run a command while holding a lock, which only one can hold at a time.",
      "",
      "The lock is the key NAME. It is renewed while the command runs, and deleted at its end. If"
          + " it can't be renewed, or if kv is killed, the command gets SIGTERM, and SIGKILL before"
          + " another may hold the lock. The command finds a number in KVORUM_LOCK_TOKEN that is"
          + " greater than that of each holder before.",
      "",
      "Exit codes: the command's own; 1 if the lock wasn't free in time; 6 if it was lost."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv lock backup -- ./backup.sh",
      "  kv lock deploy --wait 10m -- make deploy",
      "  kv lock report --wait 0s -- ./report.sh   not at all while another runs it"
    })
public final class Lock implements Callable<Integer> {

  /** Shorter ones would be lost in an election. */
  private static final Duration TTL_MIN = Duration.ofSeconds(5);

  private static final String NOT_RUN = "The command was not run.";
  private static final String MAY_BE_TAKEN =
      "The lock may have been taken; then it is free after its --ttl.";
  private static final int SHOWN_CHARS_MAX = 300;

  private static final int INTERRUPTED = CaughtSignal.EXIT_BASE + Libc.SIGINT;
  private static final int TERMINATED = CaughtSignal.EXIT_BASE + Libc.SIGTERM;

  private final CommandEnvironment commandEnvironment;

  @Parameters(index = "0", paramLabel = "NAME", description = "The lock: a key as text.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command to run, after --.")
  private List<String> command = List.of();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      defaultValue = "15s",
      converter = Durations.class,
      description =
          "How long the lock outlives this process if that is killed, from 5s. Default:"
              + " ${DEFAULT-VALUE}.")
  private Duration ttl = TTL_MIN;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "1m",
      converter = Durations.class,
      description = "How long to wait for the lock. Default: ${DEFAULT-VALUE}.")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--leave-workers",
      description =
          "Free the lock when the command exits, and let its background processes run on."
              + " Default: wait for them.")
  private boolean leavesWorkers;

  @Mixin private EndpointOptions endpointOptions;

  public Lock(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (ttl.compareTo(TTL_MIN) < 0) {
      throw CommandFailedException.usage("--ttl is at least 5s", "");
    }
    if (ttl.compareTo(TtlText.MAX) > 0) {
      throw CommandFailedException.usage("--ttl is at most " + DurationText.of(TtlText.MAX), "");
    }
    if (command.stream().anyMatch(word -> word.indexOf('\ufffd') >= 0)) {
      throw CommandFailedException.usage(
          "the command has bytes that are not UTF-8, which Java would change",
          "Put them into a script or an environment variable.");
    }
    KeyEncoding.ofText(name); // refuses what is no key
    try (Kvorum client = endpointOptions.patientClient(commandEnvironment, Duration.ZERO)) {
      return runUnder(acquire(client.keyspace(endpointOptions.keyspace())));
    }
  }

  private int runUnder(dev.kvorum.client.Lock lock) throws InterruptedException {
    LockedCommand locked = new LockedCommand(command, lock, commandEnvironment);
    int code;
    try {
      code = run(locked, lock);
    } catch (CommandFailedException failed) {
      if (!locked.wasAskedToEndBy(Libc.SIGTERM)) {
        throw failed;
      }
      commandEnvironment.err().println("kv lock: " + failed.getMessage());
      return TERMINATED;
    }
    if (code == INTERRUPTED && locked.wasAskedToEndBy(Libc.SIGINT)) {
      Libc.dieOf(Libc.SIGINT); // after a mere exit code, bash would continue the caller's script
    }
    return locked.wasAskedToEndBy(Libc.SIGTERM) ? TERMINATED : code;
  }

  private dev.kvorum.client.Lock acquire(Keyspace keyspace) {
    try {
      return keyspace.lock(name, ttl, wait, this::reportWait);
    } catch (KvorumException failed) {
      String why = CallFailures.reason(failed);
      Optional<ProblemDetail> refusal =
          CallFailures.last(failed).flatMap(Failure::problem).filter(last -> !last.isTransient());
      if (failed instanceof OutcomeUnknownException) {
        throw refusal
            .map(problem -> RequestFailures.unknown(problem, NOT_RUN + " " + MAY_BE_TAKEN))
            .orElse(
                new CommandFailedException(ExitCode.UNKNOWN, why, NOT_RUN + "\n" + MAY_BE_TAKEN));
      }
      if (failed.is("precondition-failed")) {
        throw new CommandFailedException(ExitCode.NOT_FOUND, why, NOT_RUN);
      }
      throw refusal
          .map(RequestFailures::of)
          .orElse(new CommandFailedException(ExitCode.FAILED, why, NOT_RUN));
    }
  }

  private void reportWait(KvorumException obstacle) {
    String why = PrintableText.of(CallFailures.reason(obstacle), SHOWN_CHARS_MAX);
    commandEnvironment.err().println("waiting up to %d s: %s".formatted(wait.toSeconds(), why));
  }

  private int run(LockedCommand locked, dev.kvorum.client.Lock lock) throws InterruptedException {
    int code;
    boolean wasLost;
    try {
      code = locked.run(leavesWorkers ? LockedCommand.Workers.LEAVE : LockedCommand.Workers.AWAIT);
    } finally {
      // Beside a command that may still run, the lock is left to expire.
      wasLost = !locked.mayStillRun() && isLostAtRelease(lock);
    }
    if (wasLost) {
      throw new CommandFailedException(
          ExitCode.LOCK_LOST,
          "the lock was lost while the command ran",
          "Another may have run one at the same time.");
    }
    return code;
  }

  private boolean isLostAtRelease(dev.kvorum.client.Lock lock) {
    try {
      return !lock.release();
    } catch (KvorumException unanswered) {
      commandEnvironment
          .err()
          .println(
              "kv lock: the lock could not be released, and is free after %d s: %s"
                  .formatted(ttl.toSeconds(), CallFailures.reason(unanswered)));
      return lock.lost().isDone();
    }
  }
}
