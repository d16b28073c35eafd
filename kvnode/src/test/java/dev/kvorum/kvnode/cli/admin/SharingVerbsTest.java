package dev.kvorum.kvnode.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.http.TestServers;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SharingVerbsTest {
  @AutoClose private final TestServers servers = new TestServers();

  @Test
  void topEscapesKeysAndNamesSilentNodes() throws IOException {
    servers.client("PUT /kv/default/a%1B%0A", "x");
    Typed top = run(0, "top");
    assertEquals(
        "default 1 0.0 1 B 0 a\\x1b\\x0a",
        top.out().lines().toList().getLast().replaceAll(" +", " "));
    assertTrue(top.err().contains("node 1 is not counted"), top.err());
  }

  @Test
  void topNamesTheLimitsThatUsersHaveMet() throws IOException {
    servers.store.writes = Optional.of(() -> new Outcome.Busy(Limit.LOG_MEMORY));
    servers.client("PUT /kv/default/a", "x");
    String top = run(0, "top").out().replaceAll(" +", " ");
    assertTrue(top.endsWith("\nUSER LIMIT REFUSALS\n(anonymous) log-memory 1\n"), top);
  }

  @Test
  void aLimitThatIsNotGivenStays() {
    run(0, "users add shop");
    run(0, "users limit shop --requests 500");
    run(0, "users limit shop --bytes 10Mi");
    run(2, "users limit shop --requests 0");
    assertTrue(run(0, "users list").out().contains("500 requests/s and 10.0 MiB/s"));
    assertEquals(
        "user shop has no limits\n", run(0, "users limit shop --requests none --bytes none").out());
  }

  @Test
  void theListNamesKeyspacesThatLog() {
    run(0, "keyspaces set default --log-writes true");
    assertTrue(run(0, "keyspaces list").out().contains("writes are logged in default"));
    run(0, "keyspaces set default --log-writes false");
    assertFalse(run(0, "keyspaces list").out().contains("logged"));
  }

  private Typed run(int exitCode, String command) {
    Typed typed = Typed.with("KVORUM_ADMIN", servers.adminUrl());
    assertEquals(exitCode, typed.run(command.split(" ")), typed.err());
    return typed;
  }
}
