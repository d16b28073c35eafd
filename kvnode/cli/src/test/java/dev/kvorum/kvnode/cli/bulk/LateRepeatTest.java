package dev.kvorum.kvnode.cli.bulk;

import static dev.kvorum.client.http.ScriptedServer.inTurn;
import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each request of these imports takes two minutes, on one of the two clocks. */
@Timeout(300)
class LateRepeatTest implements LineListener {
  private static final Duration REQUEST_TIME = Duration.ofMinutes(2);
  private static final String LOST = "";
  private static final String REFUSED = problem(503, "busy");
  private static final String WRITTEN =
      response(200, "{\"status\":200}\n", "Content-Type: application/x-ndjson");

  private final AtomicInteger requests = new AtomicInteger();
  private final ImportState state = new ImportState(1);

  enum RunningClock {
    MONOTONIC,
    WALL
  }

  @ParameterizedTest
  @EnumSource
  void aLineInDoubtIsNotRepeatedAfterFiveMinutes(RunningClock clock) throws IOException {
    importLine(clock, LOST, REFUSED, LOST, WRITTEN);

    assertEquals(3, requests.get());
    var failed = assertThrows(CommandFailedException.class, () -> state.throwIfFailed(""));
    assertEquals(ExitCode.UNKNOWN, failed.exitCode());
  }

  @ParameterizedTest
  @EnumSource
  void refusalsBeforeTheDoubtDoNotCount(RunningClock clock) throws IOException {
    importLine(clock, REFUSED, REFUSED, REFUSED, LOST, LOST, WRITTEN);

    state.throwIfFailed("");
    assertEquals(1, state.written());
  }

  private void importLine(RunningClock clock, String... answers) throws IOException {
    UnaryOperator<String> script = inTurn(answers);
    var window =
        new RepeatWindow(
            () -> clock == RunningClock.MONOTONIC ? requests.get() * REQUEST_TIME.toNanos() : 0,
            () -> clock == RunningClock.WALL ? requests.get() * REQUEST_TIME.toMillis() : 0);
    try (var node =
        new ScriptedServer(
            0,
            head -> {
              requests.incrementAndGet();
              return script.apply(head);
            })) {
      URI url = URI.create(node.url());
      var endpoints =
          new Endpoints(List.of(new Endpoint(url.getHost(), url.getPort())), Duration.ofSeconds(3));
      var sender = new BatchSender(new BatchConnection(endpoints, "shop", 0), state, this, window);
      byte[] line = "{\"key\":\"a\",\"value\":\"1\"}\n".getBytes(StandardCharsets.UTF_8);
      sender.offer(
          new ImportBatch(
              line, new int[] {0, line.length}, new long[] {1}, new int[1], new long[1]));
      sender.end();
      sender.run();
    }
  }

  @Override
  public void ended(ImportBatch batch, int index, LineAnswer answer) {}

  @Override
  public String name(ImportBatch batch, int index) {
    return "line " + batch.number(index);
  }
}
