package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Runs a verb against one address. By default, standard input has one row for an import. */
record ScriptedCommand(Typed typed, Path folder, String in) {

  static final String LINES = "Content-Type: application/x-ndjson";
  static final String RESTORE =
      "backup restore latest --keyspace default --in "
          + Checkout.file("kvnode/cli/src/test/resources/backup/format-1");

  ScriptedCommand(Typed typed, Path folder) {
    this(typed, folder, "{\"key\":\"a\",\"value\":\"1\"}\n");
  }

  ScriptedCommand(Path folder) {
    this(new Typed(), folder);
  }

  /** Answers the requests with which admin verbs look up the cluster, and passes the others on. */
  static UnaryOperator<String> afterLookUp(UnaryOperator<String> others) throws IOException {
    String cluster =
        Files.readString(Checkout.file("kvnode/http/src/test/resources/http/cluster.json"));
    String status =
        Files.readString(Checkout.file("kvnode/http/src/test/resources/http/status.json"));
    return head -> {
      if (head.startsWith("GET /admin/cluster ")) {
        return response(200, cluster);
      }
      if (head.startsWith("GET /admin/overview")) {
        return response(404, "{}");
      }
      return head.startsWith("GET /admin/status ") ? response(200, status) : others.apply(head);
    };
  }

  /** Checks the exit code, and returns the requests as {@link FakeKvServer#requests} has them. */
  List<String> requests(int code, String words, String... answers) throws IOException {
    List<String> requests = new CopyOnWriteArrayList<>();
    UnaryOperator<String> script = ScriptedServer.inTurn(answers);
    int actual =
        run(
            words,
            head -> {
              requests.add(FakeKvServer.withoutRetryParameters(head.split(" HTTP/", 2)[0]));
              return script.apply(head);
            });
    assertEquals(code, actual, typed::err);
    return requests;
  }

  int run(String words, UnaryOperator<String> answers) throws IOException {
    try (var server = new ScriptedServer(0, answers)) {
      return run(words, server.url());
    }
  }

  /**
   * @param words in which {@code DIR} stands for the folder, and {@code RESTORE} for the restore of
   *     a stored backup
   */
  int run(String words, String url) {
    return typed
        .and("KVORUM_ENDPOINTS", url)
        .and("KVORUM_ADMIN", url)
        .in(in.getBytes(StandardCharsets.UTF_8))
        .run(
            Stream.of(words.replace("RESTORE", RESTORE).split(" "))
                .map(word -> word.replace("DIR", folder.toString()))
                .toArray(String[]::new));
  }

  void assertReports(String text) {
    assertTrue(typed.err().contains(text), () -> "no '" + text + "' in: " + typed.err());
  }
}
