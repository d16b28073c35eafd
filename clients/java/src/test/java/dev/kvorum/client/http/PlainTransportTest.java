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
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.PlainTransport;
import dev.kvorum.client.call.Repetition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class PlainTransportTest {
  private static final Request PUT = new Request("PUT", "/kv/default/a", Map.of(), new byte[0]);
  private static final String WRITTEN = response(201, "", "ETag: \"7\"");

  private static Endpoints at(ScriptedServer... servers) {
    return new Endpoints(
        Stream.of(servers).map(server -> Endpoint.parse(server.url())).toList(),
        Duration.ofMinutes(1));
  }

  private static int once(PlainTransport nodes) throws CallFailedException {
    return nodes.send(PUT, Repetition.NEVER, failure -> false, Response::status);
  }

  private static int repeated(PlainTransport nodes, Predicate<Failure> goesOn)
      throws CallFailedException {
    return nodes.send(PUT, Repetition.ALWAYS, goesOn, Response::status);
  }

  private static CallFailedException failure(PlainTransport nodes) {
    return assertThrows(CallFailedException.class, () -> once(nodes));
  }

  @Test
  void aRequestBeginsAtTheNodeWhereTheLastOneHasEnded() throws Exception {
    try (var starting = new ScriptedServer(problem(503, "not-ready"));
        var ready = new ScriptedServer(WRITTEN);
        var nodes = PlainTransport.sticky(at(starting, ready))) {
      assertEquals(201, repeated(nodes, failure -> true));
      once(nodes);
      assertEquals(List.of(1, 2), List.of(starting.requests.get(), ready.requests.get()));
    }
  }

  @Test
  void withoutAConnectionNothingWasSentAndTheNextNodeIsTried() throws Exception {
    try (var running = new ScriptedServer(WRITTEN)) {
      var stopped = new ScriptedServer(WRITTEN);
      stopped.close();
      assertEquals(201, once(PlainTransport.sticky(at(stopped, running))));
      CallFailedException failed = failure(PlainTransport.sticky(at(stopped)));
      assertInstanceOf(Failure.Unreachable.class, failed.failure().orElseThrow());
      assertFalse(failed.isOutcomeUnknown());
    }
  }

  @Test
  void aLostChangeIsNotSentAgainWhateverTheCallerWants() throws Exception {
    try (var silent = new ScriptedServer("");
        var other = new ScriptedServer(WRITTEN);
        var nodes = PlainTransport.sticky(at(silent, other))) {
      assertTrue(
          assertThrows(
                  CallFailedException.class,
                  () -> nodes.send(PUT, Repetition.NEVER, failure -> true, Response::status))
              .isOutcomeUnknown());
      assertEquals(0, other.requests.get());
      assertEquals(201, once(nodes));
    }
  }

  @ParameterizedTest
  @CsvSource({"200,true", "308,false", "404,false", "500,true", "502,true", "503,true"})
  void aWebPageIsNoSuccess(int status, boolean isUnknown) throws IOException {
    try (var proxy = new ScriptedServer(response(status, "<html>", "ETag: \"7\""))) {
      assertEquals(isUnknown, failure(PlainTransport.sticky(at(proxy))).isOutcomeUnknown());
    }
  }

  @Test
  void aRefusalAfterALostAnswerIsUnknown() throws IOException {
    try (var node = new ScriptedServer("", problem(503, "busy"), problem(403, "forbidden"));
        var nodes = PlainTransport.sticky(at(node))) {
      List<Failure> repeated = new ArrayList<>();
      var failed = assertThrows(CallFailedException.class, () -> repeated(nodes, repeated::add));
      assertTrue(failed.is("forbidden"));
      assertTrue(failed.isOutcomeUnknown());
      assertEquals(2, repeated.size());
    }
  }

  @Test
  void aKeptConnectionThatBreaksIsUnknownUnlessItWasClosedBefore() throws Exception {
    // The server closes each connection, here without saying so.
    try (var node = new ScriptedServer(WRITTEN.replace("Connection: close\r\n", ""));
        var nodes = PlainTransport.sticky(at(node))) {
      once(nodes);
      assertTrue(failure(nodes).isOutcomeUnknown());
      once(nodes);
      nodes.closeIdleConnections();
      assertEquals(201, once(nodes));
    }
  }

  @ParameterizedTest
  @CsvSource({"true,0", "false,1"})
  void aNodeThatEndsItsConnectionIsLeftOnlyOnRequest(boolean isSticky, int requestsToOther)
      throws Exception {
    try (var closing = new ScriptedServer(WRITTEN);
        var other = new ScriptedServer(WRITTEN);
        var nodes =
            isSticky
                ? PlainTransport.sticky(at(closing, other))
                : PlainTransport.rotating(at(closing, other))) {
      once(nodes);
      once(nodes);
      assertEquals(requestsToOther, other.requests.get());
    }
  }

  @OnBothKindsOfThread
  void anInterruptEndsTheRequestAndItsDoubtStays() throws Exception {
    try (var proxy = new ScriptedServer(response(502, ""));
        var nodes = PlainTransport.sticky(at(proxy))) {
      var failed =
          assertThrows(
              CallFailedException.class,
              () ->
                  repeated(
                      nodes,
                      failure -> {
                        Thread.currentThread().interrupt();
                        return true;
                      }));
      assertTrue(Thread.interrupted());
      assertTrue(failed.isOutcomeUnknown());
      assertEquals(1, proxy.requests.get());
    }
  }

  @Test
  void aKeptConnectionThatANatHasForgottenGetsNoRequest() throws Exception {
    try (var node = new ScriptedNode(ScriptedNode.ok(1, ""));
        var nodes =
            PlainTransport.sticky(
                new Endpoints(Endpoint.parseList(node.url()), Duration.ofSeconds(30)))) {
      once(nodes);
      node.forgotten.addAll(node.connections);
      TimeUnit.NANOSECONDS.sleep(HttpConnection.PING_AFTER_NANOS);
      assertEquals(200, once(nodes));
    }
  }
}
