package dev.kvorum.kvnode.cli.lock;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/** The calls for processes and signals that the JDK lacks, on 64-bit Linux and macOS. */
final class Libc {

  static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

  // POSIX fixes these four numbers.
  static final int SIGHUP = 1;
  static final int SIGINT = 2;
  static final int SIGQUIT = 3;
  static final int SIGTERM = 15;

  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int WNOHANG = 1;
  private static final long SIG_DFL = 0;
  private static final long NULL = 0;
  private static final int SELF = 0;

  private Libc() {}

  /** Makes this process the parent of its orphaned descendants. Returns whether the system can. */
  static boolean becomeSubreaper() {
    // Linux passes variadic integers like fixed ones.
    return IS_LINUX && call("prctl", PR_SET_CHILD_SUBREAPER, 1L, 0L, 0L, 0L) == 0;
  }

  /** Removes a zombie. Does nothing unless it is a child of this process. */
  static void reap(ProcessHandle process) {
    call("waitpid", (int) process.pid(), NULL, WNOHANG);
  }

  /** Does nothing if the process has ended, even if another one has its id by now. */
  static void kill(ProcessHandle process, int signal) {
    if (process.isAlive()) {
      call("kill", (int) process.pid(), signal);
    }
  }

  static boolean isInOurGroup(ProcessHandle process) {
    return call("getpgid", (int) process.pid()) == call("getpgid", SELF);
  }

  static int sessionOf(ProcessHandle process) {
    return call("getsid", (int) process.pid());
  }

  /** Installs a handler without effect. Children would inherit SIG_IGN, but not a handler. */
  static void discard(int signal) {
    call("signal", signal, function("getpid").address());
  }

  /** Ends this process by the signal's default action. Process 1 of a container survives it. */
  static void dieOf(int signal) {
    call("signal", signal, SIG_DFL);
    call("raise", signal);
  }

  /**
   * @param arguments an Integer for an int, a Long for a long or a pointer
   */
  @SuppressWarnings("restricted")
  private static int call(String name, Object... arguments) {
    MemoryLayout[] layouts =
        Arrays.stream(arguments)
            .map(argument -> argument instanceof Long ? JAVA_LONG : JAVA_INT)
            .toArray(MemoryLayout[]::new);
    try {
      return (int)
          Linker.nativeLinker()
              .downcallHandle(function(name), FunctionDescriptor.of(JAVA_INT, layouts))
              .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("can't call " + name + " of the C library", e);
    }
  }

  private static MemorySegment function(String name) {
    return Linker.nativeLinker().defaultLookup().findOrThrow(name);
  }
}
