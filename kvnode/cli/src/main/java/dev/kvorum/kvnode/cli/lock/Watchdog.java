package dev.kvorum.kvnode.cli.lock;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * An idle shell that outlives a killed {@code kv lock}, and then has {@link AbandonedCommand} end
 * the command.
 *
 * <p>The shell reads a pipe that only this process writes to. The system closes the pipe however
 * this process ends, also after SIGKILL. The shell then becomes a small JVM, with the last line as
 * its arguments. A JVM that waited all the time would cost memory, and the next {@code killall -9
 * java} would end it too.
 */
final class Watchdog {

  /**
   * The path of Java and the main class are in variables, so that {@code pkill -f java} doesn't
   * match this shell.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM USR1 USR2 ALRM ABRT PIPE TSTP TTOU
      while read -r line; do last=$line; done
      exec "$KV_RUNTIME" -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$KV_MAIN" $last
      """;

  private static final List<Path> SETSID =
      List.of(Path.of("/usr/bin/setsid"), Path.of("/bin/setsid"));

  /** A collector or an agent in these could keep the JVM from starting. */
  private static final List<String> JAVA_OPTIONS =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private final String runId = UUID.randomUUID().toString();
  private Optional<Process> shell = Optional.empty();

  /** The value of {@link AbandonedCommand#RUN_VARIABLE} for the command. */
  String runId() {
    return runId;
  }

  boolean is(ProcessHandle process) {
    return shell.filter(own -> own.pid() == process.pid()).isPresent();
  }

  /**
   * Says what to end if this process is killed now. It starts the shell if none runs.
   *
   * @param timeLeft until the processes must get SIGKILL
   */
  void watch(List<ProcessHandle> processes, Duration timeLeft) throws IOException {
    if (shell.filter(Process::isAlive).isEmpty()) {
      shell = Optional.of(start());
    }
    String line = String.join(" ", AbandonedCommand.arguments(runId, timeLeft, processes));
    shell.orElseThrow().outputWriter().append(line).append('\n').flush();
  }

  /** Leaves the processes alone. */
  void disarm() {
    shell.ifPresent(own -> own.destroyForcibly().onExit().join());
  }

  /** In a session of its own, the shell also survives a SIGKILL to our process group. */
  private static Process start() throws IOException {
    List<String> words = new ArrayList<>();
    SETSID.stream()
        .filter(Files::isExecutable)
        .findFirst()
        .ifPresent(at -> words.add(at.toString()));
    words.addAll(List.of("/bin/sh", "-c", SCRIPT));
    var builder =
        new ProcessBuilder(words).redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT);
    var environment = builder.environment();
    environment.keySet().removeAll(JAVA_OPTIONS);
    environment.put("KV_RUNTIME", Path.of(System.getProperty("java.home"), "bin/java").toString());
    environment.put("KV_MAIN", AbandonedCommand.class.getName());
    environment.put("CLASSPATH", System.getProperty("java.class.path"));
    return builder.start();
  }
}
