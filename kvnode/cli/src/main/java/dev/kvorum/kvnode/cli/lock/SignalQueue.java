package dev.kvorum.kvnode.cli.lock;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;

/**
 * Catches the signals that would end this process, and finds out whether each went to its whole
 * process group.
 *
 * <p>The command shares that group, so that terminals and pipelines work. It has a signal for the
 * group already, and must not get it again. No system call reports where a signal was sent, so an
 * idle {@code cat} in the group is the canary: it dies of the group's signals only.
 */
final class SignalQueue implements AutoCloseable {

  private static final List<String> NAMES =
      List.of("HUP", "INT", "TERM", "USR1", "USR2", "ALRM", "ABRT", "PWR");

  /** systemd and timeout signal this process first and the others right after it. */
  private static final Duration SETTLE = Duration.ofMillis(50);

  private static final Duration WAIT_MAX = Duration.ofSeconds(5);

  private final BooleanSupplier isUrgent;
  private final Set<Integer> handled = new HashSet<>();
  private final Set<Integer> pending = new ConcurrentSkipListSet<>();
  private Optional<Process> canary = Optional.empty();

  /**
   * @param isUrgent whether the caller has no time to wait for the canary
   */
  SignalQueue(BooleanSupplier isUrgent) {
    this.isUrgent = isUrgent;
  }

  /** Takes over the signals for the rest of this process's life. Until then the queue is empty. */
  void install() {
    NAMES.forEach(this::handle);
    // The JVM gives this one to no handler, and would print its threads into the command's output.
    Libc.discard(Libc.SIGQUIT);
    canary = startCanary();
  }

  boolean isCanary(ProcessHandle process) {
    return canary.filter(own -> own.pid() == process.pid()).isPresent();
  }

  /** Removes the signals that have arrived. It is cheap if there are none. */
  List<CaughtSignal> poll() throws InterruptedException {
    if (pending.isEmpty() && canary.flatMap(this::fatalSignal).isEmpty()) {
      return List.of();
    }
    Thread.sleep(SETTLE);
    return drain();
  }

  /** Like {@link #poll}, but also waits for a signal to the group that is still under way. */
  List<CaughtSignal> drain() throws InterruptedException {
    if (handled.isEmpty()) {
      return List.of();
    }
    Optional<Process> former = canary;
    canary = startCanary();
    if (former.isPresent()) {
      dismiss(former.get());
      await(() -> !former.get().isAlive());
    }
    Set<Integer> ofGroup = new HashSet<>();
    former.flatMap(this::fatalSignal).ifPresent(ofGroup::add);
    former.ifPresent(Process::destroyForcibly);
    await(() -> pending.containsAll(ofGroup));
    List<CaughtSignal> caught = new ArrayList<>();
    for (int number : List.copyOf(pending)) {
      pending.remove(number);
      caught.add(new CaughtSignal(number, ofGroup.contains(number)));
    }
    return caught;
  }

  @Override
  public void close() {
    canary.ifPresent(own -> own.destroyForcibly().onExit().join());
  }

  /** Uses reflection, because javac's warning about sun.misc.Signal can't be suppressed. */
  private void handle(String name) {
    try {
      Class<?> signalType = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      Method handle = signalType.getMethod("handle", signalType, handlerType);
      Object signal = signalType.getConstructor(String.class).newInstance(name);
      int number = (int) signalType.getMethod("getNumber").invoke(signal);
      Object handler =
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {handlerType},
              (_, _, _) -> pending.add(number));
      Object former = handle.invoke(null, signal, handler);
      if (former == handlerType.getField("SIG_IGN").get(null)) {
        handle.invoke(null, signal, former); // the command inherits that, as under nohup
      } else {
        handled.add(number);
      }
    } catch (ReflectiveOperationException e) {
      boolean isUnknownHere = e.getCause() instanceof IllegalArgumentException; // PWR on macOS
      if (!isUnknownHere) {
        throw new IllegalStateException("can't catch SIG" + name, e);
      }
    }
  }

  private static Optional<Process> startCanary() {
    try {
      return Optional.of(new ProcessBuilder("/bin/sh", "-c", "trap '' QUIT; exec cat").start());
    } catch (IOException notStarted) {
      return Optional.empty(); // the next signal is forwarded in any case: better twice than never
    }
  }

  /** A signal that was sent before ends it sooner than the end of its input does. */
  private static void dismiss(Process canary) {
    try {
      canary.getOutputStream().close();
    } catch (IOException notClosed) {
      canary.destroyForcibly();
    }
  }

  private Optional<Integer> fatalSignal(Process process) {
    return process.isAlive()
        ? Optional.empty()
        : Optional.of(process.exitValue() - CaughtSignal.EXIT_BASE).filter(handled::contains);
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    while (!condition.getAsBoolean()
        && !isUrgent.getAsBoolean()
        && System.nanoTime() - deadline < 0) {
      Thread.sleep(1);
    }
  }
}
