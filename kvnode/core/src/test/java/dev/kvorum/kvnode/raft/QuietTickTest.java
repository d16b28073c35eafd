package dev.kvorum.kvnode.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.JavaProcess;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A node ticks hundreds of groups a hundred times a second, so a tick without work must not
 * allocate memory.
 */
class QuietTickTest {

  /**
   * Runs in a JVM with both compilers, like a node: the second one removes needless allocations.
   */
  @Test
  void aTickWithoutNewsAllocatesNothing() throws Exception {
    Process ticks =
        JavaProcess.of(List.of("-Xbatch"), Ticks.class.getName(), List.of())
            .redirectErrorStream(true)
            .start();
    String said = new String(ticks.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, ticks.waitFor(), said);
  }

  static final class Ticks {

    private static final int ROUNDS_MAX = 20;
    private static final int TICKS = 50_000;
    private static final long TICK_NANOS = 10; // so short that no timer of the core ends

    private static final com.sun.management.ThreadMXBean THREADS =
        (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Ticks() {}

    public static void main(String[] args) {
      follow();
      lead();
    }

    private static void follow() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.receive(new Message.Heartbeat(coreDriver.from(2), 1, 1, 1));
      assertQuiet(coreDriver, 1);
    }

    /** Between heartbeats. */
    private static void lead() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.acknowledge(3);
      coreDriver.pass(10);
      assertQuiet(coreDriver, 100);
    }

    /** Passes if any of several rounds is clean: code that is not compiled yet allocates more. */
    private static void assertQuiet(CoreDriver coreDriver, long bytesMax) {
      long now = coreDriver.millis() * CoreDriver.MILLI;
      long bytes = Long.MAX_VALUE;
      for (int round = 0; bytes > bytesMax && round < ROUNDS_MAX; round++) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < TICKS; i++) {
          now += TICK_NANOS;
          tick(coreDriver, now);
        }
        bytes = (THREADS.getCurrentThreadAllocatedBytes() - before) / TICKS;
      }
      assertTrue(bytes <= bytesMax, bytes + " bytes a tick");
    }

    private static void tick(CoreDriver coreDriver, long nowNanos) {
      coreDriver.core.tick(nowNanos);
      assertSame(Effects.NONE, coreDriver.core.effects());
    }
  }
}
