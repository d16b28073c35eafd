package dev.kvorum.kvnode.cli.lock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.JavaProcess;
import dev.kvorum.kvnode.Main;
import dev.kvorum.kvnode.cli.FakeKvServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Signals and workers of {@code kv lock} as a process. It runs in a session of its own, so a signal
 * to its group reaches nothing else.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("process")
@Tag("slow")
class LockedCommandTest {

  private static final byte[] JOB = "job".getBytes(UTF_8);
  private static final String WORKER = "sh -c 'echo $$; exec sleep 300 >/dev/null 2>&1'";
  private static final String WAITS = "the lock is held until its workers end";

  /** Prints each signal, and exits with 7 after SIGALRM. */
  private static final String PRINTS_SIGNALS =
      """
      ulimit -c 0
      for s in HUP INT QUIT TERM USR1 USR2; do trap "echo $s" $s; done
      trap 'exit 7' ALRM
      echo $$
      while :; do sleep 0.05; done 2>/dev/null
      """;

  private final List<ProcessHandle> started = new ArrayList<>();
  private FakeKvServer store;
  private Process kv;

  @BeforeEach
  void start() throws IOException {
    store = new FakeKvServer();
  }

  @AfterEach
  void stop() {
    if (kv.isAlive()) {
      kv.descendants().forEach(started::add);
    }
    kv.destroyForcibly();
    started.forEach(ProcessHandle::destroyForcibly);
    store.close();
  }

  @Test
  void theCommandGetsEachSignalOnceAndKeepsTheLock() throws Exception {
    lock(PRINTS_SIGNALS);
    readProcess();
    for (String signal : List.of("INT", "QUIT", "HUP", "INT")) {
      signalGroup(signal);
      assertEquals(signal, readLine());
      signalKv("USR1"); // a duplicate would be forwarded before it
      assertEquals("USR1", readLine());
    }
    for (String signal : List.of("INT", "HUP", "USR2")) {
      signalKv(signal);
      assertEquals(signal, readLine());
    }
    assertTrue(store.values.containsKey(JOB));
    signalKv("ALRM");
    assertExit(7);
  }

  @Test
  void aSignalThatTheCallerIgnoresStaysIgnored() throws Exception {
    lockFrom("trap '' INT USR1; exec \"$@\"", "kill -INT $$; kill -USR1 $$; exit 7");
    assertExit(7);
  }

  @ParameterizedTest
  @CsvSource({"INT, group, 130", "INT, kv, 130", "USR1, kv, 138", "TERM, kv, 143"})
  void workersAndOrphansEndWithAnInterruptedCommand(String signal, String target, int code)
      throws Exception {
    lock("(setsid " + WORKER + " &); " + WORKER + " & wait");
    List<ProcessHandle> workers = List.of(readProcess(), readProcess());
    kill(signal, target.equals("group") ? -kv.pid() : kv.pid());
    assertExit(code);
    assertTrue(workers.stream().allMatch(ProcessTree::hasEnded));
  }

  @Test
  void hundredsOfOrphansEndInOneStep() throws Exception {
    lock(
        "for i in $(seq 200); do (sleep 300 >/dev/null 2>&1 & echo $!); done; echo ready; read line");
    for (int i = 0; i < 200; i++) {
      readProcess();
    }
    assertEquals("ready", readLine()); // the last subshell has ended, too

    signalKv("USR1");

    assertTrue(readLine().endsWith(" and 190 more"));
    assertExit(138);
    assertTrue(started.stream().allMatch(ProcessTree::hasEnded));
  }

  @Test
  void anArgumentThatWouldBeChangedIsRefused() throws Exception {
    lockFrom("exec \"$@\" $'\\xfc'", "exit 7");

    assertTrue(readLine().contains("not UTF-8"));
    assertExit(2);
  }

  @Test
  void aWorkerFinishesItsCleanUpAfterCtrlCHasEndedTheCommand() throws Exception {
    lock(
        """
        exec 3<&0
        env --default-signal sh -c '
          trap "read answer <&3; echo \\$answer; exit" INT
          echo $$
          while :; do sleep 0.05; done' &
        wait
        """);
    readProcess();
    signalGroup("INT");
    assertTrue(readLine().contains(WAITS));
    assertTrue(store.values.containsKey(JOB));
    kv.outputWriter().append("rolled back\n").flush();
    assertEquals("rolled back", readLine());
    assertExit(130);
  }

  @Test
  void ctrlCEndsTheCallersScriptToo() throws Exception {
    lockFrom("\"$@\"; exit 0", "exec " + WORKER);
    readProcess();
    signalGroup("INT");
    assertExit(130);
  }

  @Test
  void aLostLockEndsOrphansButNoChildOfTheCaller() throws Exception {
    lockFrom("sleep 300 & echo $!; exec \"$@\"", "(" + WORKER + " &); read line");
    ProcessHandle unrelated = readProcess();
    ProcessHandle orphan = readProcess();
    store.values.remove(JOB);
    assertExit(6);
    assertTrue(ProcessTree.hasEnded(orphan));
    assertFalse(ProcessTree.hasEnded(unrelated));
  }

  /** The store of this test lets no key expire, so the test itself keeps the time. */
  @ParameterizedTest
  @ValueSource(strings = {"kv", "group"})
  void afterSigkillAllWorkersEndBeforeTheLockExpires(String target) throws Exception {
    lockFrom(
        "setsid sleep 300 >/dev/null 2>&1 & echo $!; exec \"$@\"",
        "trap '' TERM; echo $$; env -i %s & read line; (setsid %s &); wait"
            .formatted(WORKER, WORKER),
        "--ttl=5s");
    ProcessHandle unrelated = readProcess();
    List<ProcessHandle> workers = new ArrayList<>(List.of(readProcess(), readProcess()));
    kv.outputWriter().append("start an orphan that kv has no time to see\n").flush();
    workers.add(readProcess());

    long expiresNanos = System.nanoTime() + Duration.ofSeconds(5).toNanos();
    kill("KILL", target.equals("group") ? -kv.pid() : kv.pid());

    awaitEnd(workers, expiresNanos);
    assertFalse(ProcessTree.hasEnded(unrelated));
  }

  @Test
  void afterSigkillTheCommandMayCleanUp(@TempDir Path folder) throws Exception {
    Path done = folder.resolve("done");
    lock(
        "exec 2>/dev/null; trap 'sleep 0.5; touch %s; exit' TERM; echo $$; while :; do sleep 0.05; done"
            .formatted(done),
        "--ttl=1m");
    ProcessHandle command = readProcess();

    signalKv("KILL");

    awaitEnd(List.of(command), System.nanoTime() + Duration.ofSeconds(30).toNanos());
    assertTrue(Files.exists(done));
  }

  @Test
  void theLockIsHeldForAWorkerButNotForADaemon() throws Exception {
    lock("sleep 300 >/dev/null 2>&1 & echo $!; setsid " + WORKER + " & read line; exit 7");
    ProcessHandle worker = readProcess();
    ProcessHandle daemon = readProcess();
    kv.getOutputStream().close();
    assertTrue(readLine().endsWith(WAITS + ": " + worker.pid()));
    assertTrue(store.values.containsKey(JOB));
    worker.destroy();
    assertExit(7);
    assertFalse(ProcessTree.hasEnded(daemon));
  }

  @ParameterizedTest
  @CsvSource({"INT, 7", "TERM, 143"})
  void aDaemonThatTheCleanUpRestartsRunsOnWithoutTheLock(String signal, int code) throws Exception {
    lock(
        """
        restart() { setsid %s & read line; exit 7; }
        trap restart INT TERM
        echo $$
        while :; do sleep 0.05; done 2>/dev/null
        """
            .formatted(WORKER));
    readProcess();
    signalKv(signal);
    ProcessHandle daemon = readProcess();
    kv.getOutputStream().close();
    assertNull(kv.inputReader().readLine());
    assertExit(code);
    assertFalse(ProcessTree.hasEnded(daemon));
  }

  /** A script with pipefail exits with 141 after a broken pipe. */
  @ParameterizedTest
  @ValueSource(ints = {0, 141})
  void workersAreLeftOnRequest(int code) throws Exception {
    lock("sleep 300 & echo $!; read line; exit " + code, "--leave-workers");
    ProcessHandle worker = readProcess();
    kv.getOutputStream().close();
    assertExit(code);
    assertFalse(ProcessTree.hasEnded(worker));
  }

  private void lock(String script, String... options) throws IOException {
    lockFrom("exec \"$@\"", script, options);
  }

  /**
   * @param caller a script that runs its arguments
   */
  private void lockFrom(String caller, String script, String... options) throws IOException {
    List<String> words = new ArrayList<>(List.of("lock", "job"));
    words.addAll(List.of(options));
    words.addAll(List.of("--", "sh", "-c", script));
    ProcessBuilder builder =
        JavaProcess.of(List.of("-XX:TieredStopAtLevel=1"), Main.class.getName(), words);
    // Tests that run as a background job ignore SIGINT, and kv would inherit that.
    builder
        .command()
        .addAll(0, List.of("setsid", "env", "--default-signal", "bash", "-c", caller, "bash"));
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("KVORUM_ENDPOINTS", store.url());
    kv = builder.redirectErrorStream(true).start();
  }

  private String readLine() throws IOException {
    return String.valueOf(kv.inputReader().readLine());
  }

  private ProcessHandle readProcess() throws IOException {
    started.add(ProcessHandle.of(Long.parseLong(readLine())).orElseThrow());
    return started.getLast();
  }

  private void signalKv(String signal) throws Exception {
    kill(signal, kv.pid());
  }

  /** As a terminal does. */
  private void signalGroup(String signal) throws Exception {
    kill(signal, -kv.pid());
  }

  private void kill(String signal, long target) throws Exception {
    assertTrue(kv.isAlive());
    String command = "kill -s %s -- %s".formatted(signal, target);
    assertEquals(0, new ProcessBuilder("bash", "-c", command).start().waitFor());
  }

  /** Polls, because the JDK waits for ever for a zombie that nobody reaps. */
  private static void awaitEnd(List<ProcessHandle> processes, long deadlineNanos) {
    while (!processes.stream().allMatch(ProcessTree::hasEnded)) {
      assertTrue(System.nanoTime() - deadlineNanos < 0, "a worker still runs");
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }
  }

  private void assertExit(int code) throws InterruptedException {
    assertEquals(code, kv.waitFor());
    assertFalse(store.values.containsKey(JOB));
  }
}
