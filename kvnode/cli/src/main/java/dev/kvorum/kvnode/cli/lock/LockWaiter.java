package dev.kvorum.kvnode.cli.lock;

import dev.kvorum.client.lock.LeaseTimer;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.text.PrintableText;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Waits until a lock is free, and takes it. Where several wait, any may be the next. */
final class LockWaiter {

  private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int SHOWN_CHARS_MAX = 300;

  private final HttpLockClient client;
  private final String name;
  private final Duration wait;
  private final PrintStream err;

  LockWaiter(HttpLockClient client, String name, Duration wait, PrintStream err) {
    this.client = client;
    this.name = name;
    this.wait = wait;
    this.err = err;
  }

  /**
   * @throws CommandFailedException if the lock isn't free in time, or can't be taken at all
   */
  Lease acquire() {
    String self = self();
    long deadline = System.nanoTime() + wait.toNanos();
    boolean isTold = false;
    var timer = new LeaseTimer(client.ttl(), System::nanoTime);
    while (true) {
      timer.sending();
      CommandFailedException obstacle;
      try {
        Optional<String> token = client.acquire(self);
        if (token.isPresent()) {
          timer.granted();
          return Lease.begin(client, token.get(), timer);
        }
        obstacle = held();
      } catch (LockRequestException unanswered) {
        obstacle = unanswered(unanswered);
      }
      do {
        if (System.nanoTime() - deadline >= 0) {
          throw obstacle;
        }
        if (!isTold) {
          isTold = true;
          tell(obstacle);
        }
        LockSupport.parkNanos(this, POLL_NANOS);
      } while (client.holder().isPresent());
    }
  }

  private CommandFailedException held() {
    return new CommandFailedException(
        ExitCode.NOT_FOUND,
        "'%s' is held by %s".formatted(name, client.holder().orElse("another")),
        "The command was not run.");
  }

  private CommandFailedException unanswered(LockRequestException unanswered) {
    String advice =
        unanswered.exitCode() == ExitCode.UNKNOWN
            ? "\nThe lock may have been taken; then it is free after its --ttl."
            : "";
    return new CommandFailedException(
        unanswered.exitCode(), unanswered.getMessage(), "The command was not run." + advice);
  }

  private void tell(CommandFailedException obstacle) {
    err.println(
        "waiting up to %d s: %s"
            .formatted(wait.toSeconds(), PrintableText.of(obstacle.getMessage(), SHOWN_CHARS_MAX)));
  }

  private static String self() {
    long pid = ProcessHandle.current().pid();
    try {
      return "process %d on %s".formatted(pid, InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException nameless) {
      return "process " + pid;
    }
  }
}
