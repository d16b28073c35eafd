package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options for the connection before the verb. They win over the environment. */
class ConnectionOptionsTest {

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final ScriptedServer named = new ScriptedServer(0, this::refuse);
  private final ScriptedServer other = new ScriptedServer(0, this::refuse);
  private final Typed typed =
      Typed.with("KVORUM_ENDPOINTS", other.url()).and("KVORUM_ADMIN", other.url());

  ConnectionOptionsTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    named.close();
    other.close();
  }

  @ParameterizedTest
  @CsvSource({
    "--endpoints URL get a, /kv/default/a",
    "--endpoints=URL --keyspace orders --timeout=5s get a, /kv/orders/a",
    "--keyspace get get put --endpoints URL, /kv/get/put",
    "--endpoints URL get -- --admin, /kv/default/--admin",
    "--admin URL nodes list, /admin/",
    "nodes --admin URL list, /admin/",
    "--admin URL upgrade, /admin/",
    "upgrade --admin URL finish, /admin/"
  })
  void theyReachTheVerb(String line, String path) {
    run(line);
    assertTrue(requests.stream().anyMatch(head -> head.contains(" " + path)), typed::err);
    assertEquals(0, other.requests.get());
  }

  @ParameterizedTest
  @CsvSource({
    "--endpoints URL nodes list, '--endpoints'",
    "--admin URL get a, '--admin'",
    "--admin URL stauts, Did you mean status?",
    "--admin URL, a verb is missing",
    "--admin, missing required parameter",
    "--endpoints URL get a --endpoints URL, only once"
  })
  void aMistakeSendsNothing(String line, String message) {
    assertEquals(2, run(line));
    assertTrue(typed.err().contains(message), typed::err);
    assertEquals(List.of(), requests);
  }

  private int run(String line) {
    return typed.run(line.replace("URL", named.url()).split(" "));
  }

  private String refuse(String head) {
    requests.add(head);
    return ScriptedServer.problem(403, "forbidden");
  }
}
