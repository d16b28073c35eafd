package dev.kvorum.kvnode.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdminTargetTest {
  @Test
  void theDefaultPortsGiveNoKeysToAUserWhoHasNamedOtherNodes() {
    Typed other = Typed.with("KVORUM_ENDPOINTS", "127.0.0.1:18080");

    assertThrows(CommandFailedException.class, () -> port(Optional.empty(), other));
    assertEquals(1, port(Optional.of("127.0.0.1:1"), other));
    assertEquals(2, port(Optional.empty(), other.and("KVORUM_ADMIN", "127.0.0.1:2")));
    assertEquals(9081, port(Optional.empty(), new Typed()));
    assertEquals(9081, port(Optional.empty(), Typed.with("KVORUM_ENDPOINTS", "localhost:8082")));
  }

  private static int port(Optional<String> given, Typed typed) {
    return AdminTarget.endpointsForKeys(given, typed.terminal()).getFirst().port();
  }
}
