package dev.kvorum.kvnode.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ProcessInfoTest {

  private static ProcessInfo sight(char state, int threads) {
    return ProcessInfo.ofStat(
        ("4242 (a (b) c) %c 1 4242 4242 0 -1 4210700 5012 0 0 0 37 9 0 0 20 0 %d 0 998877 0 0 0 0 0"
                + " 0 0 0 0 0 0 0 0 0 0 17 1 0 0 0 0 0 0 0 0 0 0 0 0 9\n")
            .formatted(state, threads));
  }

  @Test
  void processIsReadFromItsLine() {
    assertEquals(new ProcessInfo('S', 31, "tick 998877"), sight('S', 31));
    assertTrue(sight('T', 31).isPaused());
    assertFalse(sight('S', 31).isPaused());
  }

  @Test
  @Timeout(60)
  void pauseAndResumeAreSeenWithoutProc() throws Exception {
    Process process = new ProcessBuilder("cat").start();
    long pid = process.pid();
    try {
      Signals.pause(pid);
      while (!ProcessInfo.withState(pid).orElseThrow().isPaused()) {
        assertFalse(process.waitFor(10, TimeUnit.MILLISECONDS));
      }
      assertTrue(ProcessInfo.withoutProc(pid).orElseThrow().isPaused());
      Signals.resume(pid);
      assertFalse(ProcessInfo.withoutProc(pid).orElseThrow().isPaused());
    } finally {
      process.destroyForcibly().waitFor();
    }
    assertTrue(ProcessInfo.withoutProc(pid).isEmpty());
  }

  @Test
  @Timeout(60)
  void aZombieIsGoneWithoutProc() throws Exception {
    Process parent = new ProcessBuilder("sh", "-c", "sleep 300 & echo $!; exec cat").start();
    try {
      long pid = Long.parseLong(parent.inputReader().readLine());
      parent.outputWriter().append("cat reaps no child\n").flush();
      assertEquals("cat reaps no child", parent.inputReader().readLine());
      ProcessHandle.of(pid).orElseThrow().destroyForcibly();
      while (ProcessInfo.withoutProc(pid).filter(seen -> !seen.hasEnded()).isPresent()) {
        assertFalse(parent.waitFor(10, TimeUnit.MILLISECONDS));
      }
      assertTrue(ProcessInfo.withoutProc(pid).isEmpty());
    } finally {
      parent.destroyForcibly().waitFor();
    }
  }

  @Test
  void processEndsWithItsLastThreadAndNotWithItsFirst() {
    assertFalse(sight('R', 1).hasEnded());
    assertFalse(sight('Z', 2).hasEnded(), "another thread still holds its ports");
    assertTrue(sight('Z', 1).hasEnded());
    assertTrue(sight('X', 1).hasEnded());
  }
}
