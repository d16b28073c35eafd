package dev.kvorum.chaos.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import dev.kvorum.chaos.admin.AdminApi;
import dev.kvorum.chaos.admin.ClusterCredentials;
import dev.kvorum.chaos.schedule.GracePeriod;
import dev.kvorum.chaos.schedule.KillKind;
import dev.kvorum.chaos.schedule.Plan;
import dev.kvorum.chaos.schedule.Schedule;
import dev.kvorum.chaos.schedule.Strike;
import dev.kvorum.chaos.schedule.Targeting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Strikes that are due after 10, 20, 30 and 40 s of a run of 50 s. */
class NemesisTest {

  private final FakeTimer timer = new FakeTimer();
  private HttpServer adminPort;
  private int downSeconds;
  private int stallFromSecond = Integer.MAX_VALUE;
  private int stallUntilSecond;
  private boolean overlaps;

  @BeforeEach
  void start() throws IOException {
    adminPort = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    adminPort.start();
  }

  @AfterEach
  void stop() {
    adminPort.stop(0);
  }

  @Test
  void theNextKillWaitsUntilTheLastNodeIsBack() throws InterruptedException {
    downSeconds = 16;

    assertEquals(
        List.of("10 killed a", "26 killed a", "39 missed: a is not back yet", "42 killed a"),
        results());
  }

  @Test
  void aNodeThatWarmsUpIsBack() throws InterruptedException {
    downSeconds = 16;
    adminPort.createContext(
        "/admin/status",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"phase\":\"warming-up\"}".getBytes(UTF_8));
          }
        });

    assertEquals(List.of("10 killed a", "20 killed a", "30 killed a", "40 killed a"), results());
  }

  @Test
  void killsThatMayOverlapComeOnTime() throws InterruptedException {
    downSeconds = 16;
    overlaps = true;

    assertEquals(List.of("10 killed a", "20 killed a", "30 killed a", "40 killed a"), results());
  }

  @Test
  void overdueKillsAreMissed() throws InterruptedException {
    overlaps = true;
    stallFromSecond = 20;
    stallUntilSecond = 45;

    assertEquals(
        List.of(
            "10 killed a", "45 missed: it is overdue", "45 missed: it is overdue", "45 killed a"),
        results());
  }

  private List<String> results() throws InterruptedException {
    var kind = new KillKind.AnyNode();
    var grace = new GracePeriod.Own();
    var plan =
        new Plan(1, Duration.ofSeconds(50), Duration.ofSeconds(10), List.of(kind), List.of(grace));
    List<Strike> strikes =
        IntStream.rangeClosed(1, 4)
            .mapToObj(n -> new Strike(n, plan.interval().multipliedBy(n), kind, grace, 0))
            .toList();
    var settings =
        new Settings(
            plan,
            new Targeting(Set.of()),
            Loads.with(ClusterCredentials.NONE),
            Workload.REGISTERS,
            false,
            overlaps,
            0,
            Duration.ZERO,
            Path.of("unused"));
    try (var admin = new AdminApi(ClusterCredentials.NONE)) {
      return new Nemesis(new OneNode(), admin, settings, timer)
          .carryOut(new Schedule(plan, strikes), 0, _ -> {}).stream()
              .map(
                  result ->
                      Duration.ofNanos(result.atNanos()).toSeconds() + " " + result.description())
              .toList();
    }
  }

  private final class OneNode extends IdleTarget {

    private long backAtSecond;

    @Override
    public List<Node> nodes() {
      if (timer.seconds() >= stallFromSecond) {
        timer.sleep(Duration.ofSeconds(stallUntilSecond).toNanos() - timer.nanos());
      }
      return List.of(
          new Node("a", URI.create("http://127.0.0.1:" + adminPort.getAddress().getPort())));
    }

    @Override
    public void kill(List<Node> nodes, GracePeriod gracePeriod) {
      backAtSecond = timer.seconds() + downSeconds;
    }

    @Override
    public boolean isBack(Node killed, AdminApi admin) {
      return timer.seconds() >= backAtSecond;
    }
  }
}
