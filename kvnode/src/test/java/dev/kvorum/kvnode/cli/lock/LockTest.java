package dev.kvorum.kvnode.cli.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Kvorum;
import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.JavaProcess;
import dev.kvorum.kvnode.Main;
import dev.kvorum.kvnode.cli.FakeKvServer;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.local.ProcessInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("process")
@Tag("slow")
class LockTest {

  private static final byte[] JOB = "job".getBytes(StandardCharsets.UTF_8);

  /** Takes no notice of SIGTERM, and writes its process id. */
  private static final String STUBBORN =
      "trap '' TERM; echo $$ > pid.new; mv pid.new pid; while :; do sleep 0.1; done";

  @AutoClose private FakeKvServer store;

  @TempDir private Path folder;

  @BeforeEach
  void start() throws IOException {
    store = new FakeKvServer();
  }

  private Typed typed() {
    return Typed.with("KVORUM_ENDPOINTS", store.url());
  }

  private String inFolder(String script) {
    return "cd '" + folder + "' && " + script;
  }

  @Test
  void theCommandHasTheTokenAndItsExitCodeCounts() throws IOException {
    String script = inFolder("echo $KVORUM_LOCK_TOKEN > token; exit 9");
    assertEquals(9, typed().run("lock", "job", "--", "sh", "-c", script));
    assertEquals("7\n", Files.readString(folder.resolve("token")));
    assertEquals(
        List.of("PUT /kv/default/job?ttl=15000ms&wait=1500ms", "DELETE /kv/default/job"),
        store.requests.stream().map(each -> each.replaceFirst("&waited=\\d+ms", "")).toList());
    assertEquals("\"7\"", store.lastHeaders.get("if-match"));
    assertFalse(store.values.containsKey(JOB));
  }

  @Test
  void whileAnotherHoldsItNothingRuns() {
    store.values.put(JOB, "process 4 on build-7".getBytes(StandardCharsets.UTF_8));
    Typed typed = typed();
    assertEquals(
        1, typed.run("lock", "job", "--wait=0s", "--", "touch", folder.resolve("ran").toString()));
    assertEquals(
        "kv lock: 'job' is held by process 4 on build-7\n  The command was not run.\n",
        typed.err());
    assertFalse(Files.exists(folder.resolve("ran")));
    assertTrue(store.values.containsKey(JOB));
  }

  @Test
  void itWaitsUntilTheLockIsFree() {
    store.values.put(JOB, new byte[0]);
    CompletableFuture.delayedExecutor(1500, TimeUnit.MILLISECONDS)
        .execute(() -> store.values.remove(JOB));
    Typed typed = typed();
    assertEquals(0, typed.run("lock", "job", "--", "true"));
    assertTrue(typed.err().startsWith("waiting up to 60 s: 'job' is held by "), typed.err());
  }

  @Test
  void aCommandWhoseLockIsTakenAwayIsEnded() throws Exception {
    Typed typed = typed();
    CompletableFuture<Integer> code =
        CompletableFuture.supplyAsync(
            () -> typed.run("lock", "job", "--ttl=5s", "--", "sh", "-c", inFolder(STUBBORN)));
    ProcessHandle command = command();
    store.values.remove(JOB);
    assertEquals(6, code.get());
    assertTrue(typed.err().contains("its key was deleted or changed, or has expired"), typed.err());
    awaitEnd(command);
  }

  /** An interrupt stands for any failure in kv, such as a lack of memory. */
  @Test
  void afterAFailureOfKvTheCommandEndsBeforeTheLockIsReleased() throws Exception {
    Thread kv =
        Thread.ofPlatform()
            .start(
                () -> typed().run("lock", "job", "--ttl=5s", "--", "sh", "-c", inFolder(STUBBORN)));
    ProcessHandle command = command();
    try {
      kv.interrupt();
      while (store.values.containsKey(JOB)) {
        Thread.sleep(10);
      }
      assertTrue(hasEnded(command.pid()));
      kv.join();
    } finally {
      command.destroyForcibly();
    }
  }

  /** Its shell may not see the end of one program first and begin the next. */
  @RepeatedTest(4)
  void aScriptWhoseLockIsTakenAwayGoesNoFurther() throws Exception {
    String script = inFolder("echo $$ > new; mv new pid; sleep 99; touch next; sleep 9");
    CompletableFuture<Integer> code =
        CompletableFuture.supplyAsync(
            () -> typed().run("lock", "job", "--ttl=5s", "--", "sh", "-c", script));
    command();
    store.values.remove(JOB);
    assertEquals(6, code.get());
    assertFalse(Files.exists(folder.resolve("next")));
  }

  @Test
  void aCommandEndsBeforeTheLockOfAnUnreachableStoreExpires() throws Exception {
    Typed typed = typed();
    long begin = System.nanoTime();
    CompletableFuture<Integer> code =
        CompletableFuture.supplyAsync(
            () -> typed.run("lock", "job", "--ttl=10s", "--", "sh", "-c", inFolder(STUBBORN)));
    ProcessHandle command = command();
    long silent = System.nanoTime();
    store.alwaysAnswer(503, ScriptedServer.problemJson("no-leader", "No leader was found", ""));
    awaitEnd(command);
    long end = System.nanoTime();
    assertTrue(end - begin >= 8e9, () -> "killed after " + (end - begin) + " ns");
    assertTrue(
        end - silent < 10e9, () -> "killed " + (end - silent) + " ns after the last renewal");
    assertEquals(6, code.get());
    assertTrue(typed.err().contains("no leader was found (503)"), typed.err());
    assertTrue(typed.err().contains("could not be released"), typed.err());
  }

  @Test
  void aCommandThatCannotStartLeavesNoLock() {
    Typed typed = typed();
    assertEquals(2, typed.run("lock", "job", "--", "/no/such/program"));
    assertTrue(typed.err().contains("/no/such/program"), typed.err());
    assertFalse(store.values.containsKey(JOB));
  }

  @Test
  void aLockThatIsAlreadyLostRunsNothing() {
    dev.kvorum.client.Lock lost;
    try (Kvorum client = Kvorum.builder().endpoints(store.url()).build()) {
      lost = client.keyspace("default").lock("job", Duration.ofMinutes(1), Duration.ZERO);
    }
    Path ran = folder.resolve("ran");
    var environment = new CommandEnvironment(System.in, System.out, System.err, Map.of());
    var locked = new LockedCommand(List.of("touch", ran.toString()), lost, environment);
    assertThrows(CommandFailedException.class, () -> locked.run(LockedCommand.Workers.AWAIT));
    assertFalse(Files.exists(ran));
  }

  @Test
  void aSignalFreesTheLockWhenAllThatTheCommandStartedHasEnded() throws Exception {
    String inner = "trap '' TERM; for i in 1 2 3 4 5 6 7 8 9; do sleep 0.2; done";
    Process lock = lock("echo $$ > new; sh -c \"" + inner + "\" & mv new pid; wait");
    ProcessHandle command = command();
    while (command.descendants().count() < 2) { // the shell and its sleep
      Thread.sleep(10);
    }
    List<ProcessHandle> children = command.children().toList();
    lock.destroy();
    assertEquals(128 + 15, lock.waitFor());
    assertFalse(store.values.containsKey(JOB));
    assertFalse(command.isAlive());
    assertTrue(children.stream().map(ProcessHandle::pid).allMatch(LockTest::hasEnded));
  }

  @Test
  void aSignalEndsItAlsoIfTheLockIsLost() throws Exception {
    Process lock = lock("echo $$ > new; mv new pid; sleep 99");
    command();
    store.values.remove(JOB);
    lock.destroy();
    assertEquals(128 + 15, lock.waitFor());
  }

  private static boolean hasEnded(long pid) {
    return ProcessInfo.of(pid).isEmpty();
  }

  /** {@code kv lock} as a process. */
  private Process lock(String script) throws IOException {
    ProcessBuilder builder =
        JavaProcess.of(
            List.of("-XX:TieredStopAtLevel=1"),
            Main.class.getName(),
            List.of("lock", "job", "--", "sh", "-c", inFolder(script)));
    builder.environment().put("KVORUM_ENDPOINTS", store.url());
    return builder.start();
  }

  private static void awaitEnd(ProcessHandle process) throws InterruptedException {
    while (process.isAlive()) {
      Thread.sleep(10);
    }
  }

  /** Waits until the command has written its process id. */
  private ProcessHandle command() throws Exception {
    Path pid = folder.resolve("pid");
    while (!Files.exists(pid)) {
      Thread.sleep(10);
    }
    return ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
  }
}
