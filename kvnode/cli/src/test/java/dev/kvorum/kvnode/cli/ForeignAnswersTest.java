package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.http.ScriptedServer.inTurn;
import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each verb against answers that are not a node's, and against a node's that a proxy has changed.
 */
@Timeout(300)
class ForeignAnswersTest {

  private static final String PAGE = "<html>Sign in</html>";
  private static final String HTML = "Content-Type: text/html";
  private static final String LOCATION = "Location: https://kv.example/there";
  private static final String NOT_A_NODE = "is not that of a Kvorum node";
  private static final String VERSION = "ETag: \"7\"";

  /** The columns of the table. */
  enum Foreign {
    MOVED_301(response(301, PAGE, HTML, LOCATION), "redirects to https://kv.example/there"),
    MOVED_308(response(308, "", LOCATION), "redirects to https://kv.example/there"),
    LOGIN_PAGE(response(200, PAGE, HTML, VERSION, "Cache-Control: no-cache"), NOT_A_NODE),
    OTHER_JSON(response(200, "{\"status\":200}", "Content-Type: application/json"), NOT_A_NODE),
    EMPTY_200(response(200, "", "Content-Type: application/octet-stream"), NOT_A_NODE),
    STATUS_401(response(401, PAGE, HTML), NOT_A_NODE),
    STATUS_404(
        response(404, "{\"type\":\"urn:other:key-not-found\",\"title\":\"No\"}"), NOT_A_NODE),
    STATUS_412(response(412, PAGE, HTML), NOT_A_NODE),
    STATUS_500(response(500, PAGE, HTML), "status 500"),
    STATUS_502(response(502, PAGE, HTML), "status 502"),
    STATUS_503(response(503, PAGE, HTML), "status 503"),
    STATUS_504(response(504, PAGE, HTML), "status 504"),
    LOST("", "the connection");

    final String answer;
    final String cause;

    Foreign(String answer, String cause) {
      this.answer = answer;
      this.cause = cause;
    }
  }

  @TempDir private Path folder;

  /**
   * A digit is the exit code. With R and U the verb retries, and a node refuses that for good: R
   * exits with 3, and U with 4, as the first attempt may have been applied. A verb with + has
   * looked up the cluster before the foreign answers start.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          #                                      301 308 page json 200 401 404 412 500 502 503 504 lost
          get a                                | 3   3   3    3    3   3   3   3   R   R   R   R   R
          get a//b                             | 3   3   3    3    3   3   3   3   R   R   R   R   R
          scan                                 | 3   3   3    3    3   3   3   3   R   R   R   R   R
          status                               | 3   3   3    3    3   3   3   3   3   3   3   3   3
          nodes list                           | 3   3   3    3    3   3   3   3   3   3   3   3   3
          shards list                          | 3   3   3    3    3   3   3   3   3   3   3   3   3
          leaders                              | 3   3   3    3    3   3   3   3   3   3   3   3   3
          backup create --to DIR               | 3   3   3    3    3   3   3   3   3   3   3   3   3
          bench fill --keys 1                  | 3   3   3    3    3   3   3   3   3   3   3   3   3
          bench get --keys 1                   | 3   3   3    3    3   3   3   3   3   3   3   3   3
          put a 1                              | 3   3   4    4    4   3   3   3   U   U   U   U   U
          put a 1 --if-absent                  | 3   3   4    4    4   3   3   3   U   U   U   U   U
          delete a                             | 3   3   4    4    4   3   3   3   U   U   U   U   U
          add a                                | 3   3   4    4    4   3   3   3   U   U   U   U   U
          delete --all --yes                   | 3   3   4    4    4   3   3   3   4   4   4   4   4
          lock a --timeout 1m --ttl 5m -- true | 3   3   4    4    4   3   3   3   U   U   U   U   U
          import - --timeout 1s                | 3   3   4    4    4   3   3   3   U   U   U   U   U
          export                               | 3   3   3    3    3   3   3   3   R   R   R   R   R
          watch                                | 3   3   3    3    3   3   3   3   R   R   R   R   R
          RESTORE                              | 3   3   3    3    3   3   3   3   3   R   R   R   3
          +keyspaces list                      | 3   3   3    3    3   3   3   3   3   3   3   3   3
          +operations                          | 3   3   3    3    3   3   3   3   3   3   3   3   3
          +upgrade                             | 3   3   3    3    3   3   3   3   3   3   3   3   3
          +outage                              | 3   3   3    3    3   3   3   3   3   3   3   3   3
          +users list                          | 3   3   3    3    3   3   3   3   3   3   3   3   3
          +users add ann                       | 3   3   3    3    3   3   3   3   3   3   3   3   3
          +keyspaces create a                  | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +keyspaces set a --history 1h        | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +keyspaces drop a --yes              | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +keyspaces undrop 7                  | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +nodes drain 1 --no-wait             | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +nodes undrain 1                     | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +nodes remove 1                      | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +shards set 4                        | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +shards move 1 --from 1 --to 2       | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +shards compare                      | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +shards replace 1 --node 1           | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +operations 7 --abort                | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +leaders prefer a                    | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +upgrade finish                      | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +users remove ann                    | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +tokens create ann                   | 3   3   4    4    4   3   3   3   4   4   4   4   4
          +tokens revoke 0123456789ab          | 3   3   4    4    4   3   3   3   4   4   4   4   4
          """)
  @Tag("slow")
  void noVerbTakesAForeignAnswerForThatOfANode(String verb, String row) {
    String cells = row.replace(" ", "");
    assertAll(
        verb,
        Stream.of(Foreign.values())
            .map(foreign -> () -> check(verb, foreign, cells.charAt(foreign.ordinal()))));
  }

  private void check(String verb, Foreign foreign, char cell) throws IOException {
    boolean retries = !Character.isDigit(cell);
    // A verb that wrongly retries ends at the refusal, too.
    UnaryOperator<String> answers =
        verb.equals("status")
            ? inTurn(foreign.answer)
            : inTurn(foreign.answer, problem(403, "forbidden"));
    // An import waits out its timeout before it retries. Otherwise a slow answer must not time out.
    String words = retries ? verb : verb.replace("--timeout 1s", "--timeout 1m");
    var command = new ScriptedCommand(folder);
    int code =
        words.startsWith("+")
            ? command.run(words.substring(1), ScriptedCommand.afterLookUp(answers))
            : command.run(words, answers);
    assertEquals(
        cell == '4' || cell == 'U' ? 4 : 3, code, () -> foreign + ": " + command.typed().err());
    command.assertReports(retries ? "forbidden (403)" : foreign.cause);
    assertFalse(command.typed().out().contains(PAGE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        VERSION,
        "etag: W/\"7\"",
        "Etag: \"7-gzip\"\r\nCache-Control: private",
        "cache-control: no-cache"
      })
  void aProxyMayChangeOrRemoveTheEtag(String header) throws IOException {
    var get = new ScriptedCommand(folder);
    assertEquals(
        0,
        get.run(
            "get a",
            inTurn(
                response(
                    200, PAGE, header, "content-type: Application/Octet-Stream ; charset=utf-8"))));
    assertEquals(PAGE, get.typed().out());
    assertEquals(
        0,
        new ScriptedCommand(folder).run("put a.html 1", inTurn(response(200, "", header, HTML))));
    assertEquals(0, new ScriptedCommand(folder).run("delete a", inTurn(response(204, "", header))));
  }

  @Test
  void aLockNeedsItsEtag() throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(
        4, command.run("lock a -- true", inTurn(response(201, "", "Cache-Control: no-cache"))));
    command.assertReports("no ETag");
  }

  @ParameterizedTest
  @EnumSource(names = {"MOVED_308", "LOGIN_PAGE"})
  @Tag("slow")
  void aForeignAnswerRenewsNoLock(Foreign foreign) throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(
        6,
        command.run(
            "lock a --ttl 5s -- sleep 20",
            head -> head.startsWith("PUT") ? response(201, "", VERSION) : foreign.answer),
        command.typed()::err);
  }

  @Test
  void aLockPassesOverAnEndpointThatIsNoNode() throws IOException {
    try (var proxy = new ScriptedServer(Foreign.MOVED_308.answer);
        var node = new FakeKvServer()) {
      assertEquals(
          0, new ScriptedCommand(folder).run("lock a -- true", proxy.url() + "," + node.url()));
      assertTrue(node.values.isEmpty());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"STATUS_404", "LOGIN_PAGE"})
  void benchCountsNoForeignAnswerAsAGet(Foreign foreign) throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(
        3,
        command.run(
            "bench get --filled --connections 1 --rate 10 --duration 1s", inTurn(foreign.answer)));
    command.assertReports(NOT_A_NODE);
  }

  @Test
  void benchNamesARedirectWithoutALengthOnceForAllKeys() throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(
        3,
        command.run(
            "bench fill --keys 3",
            head ->
                "HTTP/1.1 308 X\r\nLocation: https://kv.example"
                    + head.split(" ", 3)[1]
                    + "\r\n\r\n"));
    command.assertReports("3 × the answer has status 308 and redirects to https://kv.example/");
  }

  @Test
  void theLastLineOfABatchAnswerConfirmsNoWrite() throws IOException {
    assertEquals(
        4,
        new ScriptedCommand(folder)
            .run(
                "import - --timeout 1s",
                inTurn(
                    response(200, "{\"lines\":0,\"failed\":0}\n", ScriptedCommand.LINES),
                    problem(403, "forbidden"))));
  }

  @ParameterizedTest
  @EnumSource(names = {"STATUS_502", "LOGIN_PAGE", "LOST"})
  void aRestoreMayHaveBegunAfterAnUnknownOutcome(Foreign foreign) throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(3, command.run("RESTORE", toChanges(foreign)));
    command.assertReports("an empty keyspace may have been");
  }

  @Test
  void aRestoreHasNotBegunAfterARedirect() throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(3, command.run("RESTORE", toChanges(Foreign.MOVED_308)));
    assertFalse(command.typed().err().contains("may have been"));
  }

  private static UnaryOperator<String> toChanges(Foreign foreign) {
    return head ->
        head.startsWith("GET")
            ? response(200, "{\"keyspaces\":[],\"operations\":[]}")
            : foreign.answer;
  }

  @Test
  void anAcceptedChangeOfAKeyspaceOutlastsABadGateway() throws IOException {
    String keyspace = "{\"id\":\"7\",\"name\":\"a\",\"shardsWanted\":1,\"phase\":\"creating\"}";
    assertEquals(
        0,
        new ScriptedCommand(folder)
            .run(
                "keyspaces create a",
                ScriptedCommand.afterLookUp(
                    inTurn(
                        response(202, keyspace),
                        Foreign.STATUS_502.answer,
                        response(
                            200,
                            "{\"keyspaces\":[" + keyspace.replace("creating", "active") + "]}")))));
  }

  @Test
  void aDrainReportsWhyItSeesNoProgress() throws IOException {
    UnaryOperator<String> progress =
        inTurn(
            response(200, "{\"ordinal\":1}"),
            Foreign.MOVED_308.answer,
            response(200, "{\"operations\":[]}"));
    UnaryOperator<String> lookUp = ScriptedCommand.afterLookUp(progress);
    var isDraining = new AtomicBoolean();
    var command = new ScriptedCommand(folder);
    assertEquals(
        0,
        command.run(
            "nodes drain 1",
            head -> {
              isDraining.compareAndSet(false, head.startsWith("POST"));
              return (isDraining.get() ? progress : lookUp).apply(head);
            }));
    command.assertReports(Foreign.MOVED_308.cause);
  }
}
