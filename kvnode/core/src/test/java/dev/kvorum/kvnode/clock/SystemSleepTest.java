package dev.kvorum.kvnode.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemSleepTest {

  @TempDir private Path folder;

  @Test
  void aGainOfTheUptimeOfLinuxIsASleep() throws IOException {
    assertEquals(24, sleptHours("100.00 150.00", "86500.00 150.00"));
  }

  @Test
  void aGainOfTheUptimeOfGvisorIsNoSleep() throws IOException {
    assertEquals(0, sleptHours("100.00 0.00", "86500.00 0.00"));
  }

  private long sleptHours(String uptimeBefore, String uptimeAfter) throws IOException {
    Path file = Files.writeString(folder.resolve("uptime"), uptimeBefore + "\n");
    var sleep = new SystemSleep(file);
    long before = sleep.nanos();
    Files.writeString(file, uptimeAfter + "\n");
    return Duration.ofNanos(sleep.nanos() - before).plusMinutes(30).toHours();
  }
}
