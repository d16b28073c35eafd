package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.http.common.HttpLimits;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IdleTimeoutTest {

  @Test
  void isLongerThanAnyProxyKeepsAConnectionUnlessSet() {
    Duration standard = ConfigReader.read(Map.of(), Map.of()).idleTimeout();
    assertEquals(Duration.ofMinutes(65), standard);
    assertEquals(HttpLimits.DEFAULT.timeouts().idleConnection(), standard);
    assertEquals(
        Duration.ofMinutes(5),
        ConfigReader.read(Map.of("idle-timeout", "5m"), Map.of()).idleTimeout());
  }
}
