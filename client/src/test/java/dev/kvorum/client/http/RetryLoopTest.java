package dev.kvorum.client.http;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.OnBothKindsOfThread;
import dev.kvorum.client.ScriptedNode;
import dev.kvorum.client.http.RetryLoop.Reuse;
import dev.kvorum.client.http.RetryPolicy.Decision;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class RetryLoopTest {

  private static final Request PUT = new Request("PUT", "/kv/default/a", Map.of(), new byte[0]);
  private static final String WRITTEN = response(201, "", "ETag: \"7\"");
  private static final RetryPolicy THREE_TRIES =
      attempt ->
          attempt.number() < 3
              ? Decision.retry(attempt.othersFirst(), Duration.ZERO)
              : Decision.giveUp(attempt.endpoints());

  private static Endpoints at(ScriptedServer... servers) {
    return new Endpoints(
        Stream.of(servers).map(server -> Endpoint.parse(server.url())).toList(),
        Duration.ofMinutes(1));
  }

  private static RequestFailedException failure(RetryLoop loop, RetryPolicy policy) {
    return assertThrows(RequestFailedException.class, () -> loop.send(PUT, policy));
  }

  @Test
  void aRequestBeginsAtTheNodeWhereTheLastOneHasEnded() throws Exception {
    try (var starting = new ScriptedServer(problem(503, "not-ready"));
        var ready = new ScriptedServer(WRITTEN)) {
      var loop = new RetryLoop(at(starting, ready));
      assertEquals(201, loop.send(PUT, THREE_TRIES).status());
      loop.send(PUT, THREE_TRIES);
      assertEquals(List.of(1, 2), List.of(starting.requests.get(), ready.requests.get()));
    }
  }

  @Test
  void withoutAConnectionNothingWasSentAndTheNextNodeIsTried() throws Exception {
    try (var running = new ScriptedServer(WRITTEN)) {
      var stopped = new ScriptedServer(WRITTEN);
      stopped.close();
      assertEquals(
          201, new RetryLoop(at(stopped, running)).send(PUT, RetryPolicies.once()).status());

      var loop = new RetryLoop(at(stopped));
      RequestFailedException failed = failure(loop, THREE_TRIES);
      assertInstanceOf(Failure.Unreachable.class, failed.failure());
      assertFalse(failed.isOutcomeUnknown());
      assertFalse(loop.wasAnswered());
    }
  }

  @Test
  void aLostWriteIsNotSentAgainUnlessThePolicySaysSo() throws Exception {
    try (var silent = new ScriptedServer("");
        var other = new ScriptedServer(WRITTEN)) {
      var loop = new RetryLoop(at(silent, other));
      assertTrue(failure(loop, RetryPolicies.once()).isOutcomeUnknown());
      assertEquals(0, other.requests.get());
      assertEquals(201, loop.send(PUT, RetryPolicies.once()).status());
    }
  }

  @ParameterizedTest
  @CsvSource({"200,true", "308,false", "404,false", "500,true", "502,true", "503,true"})
  void aWebPageIsNoSuccess(int status, boolean isUnknown) throws IOException {
    try (var proxy = new ScriptedServer(response(status, "<html>", "ETag: \"7\""))) {
      assertEquals(
          isUnknown, failure(new RetryLoop(at(proxy)), RetryPolicies.once()).isOutcomeUnknown());
    }
  }

  @Test
  void aRefusalAfterALostAnswerIsUnknownAndOnlyRepeatsAreReported() throws IOException {
    try (var node = new ScriptedServer("", problem(503, "busy"), problem(403, "forbidden"))) {
      List<Integer> reported = new ArrayList<>();
      RequestFailedException failed =
          failure(
              new RetryLoop(at(node)),
              THREE_TRIES.reporting(attempt -> reported.add(attempt.number())));
      assertTrue(failed.is("forbidden"));
      assertTrue(failed.isOutcomeUnknown());
      assertEquals(List.of(1, 2), reported);
    }
  }

  @Test
  void anAnswerThatIsCutOffIsReadAgainWithANewRequest() throws Exception {
    String page =
        response(
            200, "{\"key\":\"a\"}\n{\"cursor\":\"c\"}\n", "Content-Type: application/x-ndjson");
    try (var node = new ScriptedServer(page.substring(0, page.length() - 5), page)) {
      List<String> events = new ArrayList<>();
      byte[] body =
          new RetryLoop(at(node))
              .send(
                  () -> {
                    events.add("request");
                    return Request.get("/kv/default");
                  },
                  THREE_TRIES,
                  response -> response.bytes());
      assertEquals(27, body.length);
      assertEquals(List.of("request", "request"), events);
    }
  }

  @Test
  void aKeptConnectionThatBreaksIsUnknown() throws Exception {
    // The server closes each connection, here without saying so.
    try (var node = new ScriptedServer(WRITTEN.replace("Connection: close\r\n", ""));
        var loop = new RetryLoop(at(node), Reuse.KEEP)) {
      loop.send(PUT, RetryPolicies.once());
      assertTrue(failure(loop, RetryPolicies.once()).isOutcomeUnknown());
      assertEquals(201, loop.send(PUT, RetryPolicies.once()).status());
    }
  }

  @ParameterizedTest
  @CsvSource({"NEVER,0", "KEEP,0", "KEEP_OR_MOVE_ON,1"})
  void aNodeThatEndsItsConnectionIsLeftOnlyOnRequest(Reuse reuse, int requestsToOther)
      throws Exception {
    try (var closing = new ScriptedServer(WRITTEN);
        var other = new ScriptedServer(WRITTEN);
        var loop = new RetryLoop(at(closing, other), reuse)) {
      loop.send(PUT, RetryPolicies.once());
      loop.send(PUT, RetryPolicies.once());
      assertEquals(requestsToOther, other.requests.get());
    }
  }

  @OnBothKindsOfThread
  void anInterruptEndsTheRequestAndItsDoubtStays() throws Exception {
    try (var proxy = new ScriptedServer(response(502, ""))) {
      var loop = new RetryLoop(at(proxy));
      var failed =
          failure(loop, THREE_TRIES.reporting(attempt -> Thread.currentThread().interrupt()));
      assertTrue(Thread.interrupted());
      assertTrue(failed.isOutcomeUnknown());
      assertEquals(1, proxy.requests.get());
    }
  }

  @Test
  void aKeptConnectionThatANatHasForgottenGetsNoRequest() throws Exception {
    try (var node = new ScriptedNode(ScriptedNode.ok(1, ""));
        var loop =
            new RetryLoop(
                new Endpoints(Endpoint.parseList(node.url()), Duration.ofSeconds(30)),
                RetryLoop.Reuse.KEEP)) {
      loop.send(Request.of("PUT", "/kv/shop/a"), RetryPolicies.once());
      node.forgotten.addAll(node.connections);
      TimeUnit.NANOSECONDS.sleep(HttpConnection.PING_AFTER_NANOS);

      assertEquals(200, loop.send(Request.of("PUT", "/kv/shop/a"), RetryPolicies.once()).status());
    }
  }
}
