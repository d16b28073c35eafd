package dev.kvorum.client.lock;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Waits until a lock is free, and takes it. Where several wait, any may be the next. */
public final class LockWaiter {

  private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

  private final HttpLockClient client;
  private final String name;
  private final Duration wait;
  private final Consumer<LockRequestException> onWait;

  /**
   * @param onWait gets the first obstacle, if there is time to wait
   */
  public LockWaiter(
      HttpLockClient client, String name, Duration wait, Consumer<LockRequestException> onWait) {
    this.client = client;
    this.name = name;
    this.wait = wait;
    this.onWait = onWait;
  }

  /**
   * @throws LockRequestException with the last obstacle, if the lock isn't taken in time
   */
  public Lease acquire() throws LockRequestException, LockRefusedException {
    String self = self();
    long deadline = System.nanoTime() + wait.toNanos();
    boolean isTold = false;
    var timer = new LeaseTimer(client.ttl(), System::nanoTime);
    while (true) {
      timer.sending();
      LockRequestException obstacle;
      try {
        Optional<String> token = client.acquire(self);
        if (token.isPresent()) {
          timer.granted();
          return Lease.begin(client, token.get(), timer);
        }
        obstacle = held();
      } catch (LockRequestException unanswered) {
        obstacle = unanswered;
      }
      do {
        if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
          throw obstacle;
        }
        if (!isTold) {
          isTold = true;
          onWait.accept(obstacle);
        }
        LockSupport.parkNanos(this, POLL_NANOS);
      } while (client.holder().isPresent());
    }
  }

  private LockRequestException held() {
    return new LockRequestException(
        LockRequestException.Kind.HELD,
        "'%s' is held by %s".formatted(name, client.holder().orElse("another")));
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
