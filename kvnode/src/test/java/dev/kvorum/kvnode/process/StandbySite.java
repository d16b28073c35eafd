package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A cluster of one real node at either end of a copy, and the commands that are sent to it. */
final class StandbySite implements AutoCloseable {

  final ProcessCluster cluster;

  /** What each later command gets. */
  final Map<String, String> environment = new HashMap<>();

  private final Path folder;
  private final List<Process> commands = new ArrayList<>();

  StandbySite(Path folder) throws IOException {
    this(folder, PackagedNode::command);
  }

  /** Starts the node, and waits until it serves at its newest feature level. */
  StandbySite(Path folder, Function<List<String>, ProcessBuilder> program) throws IOException {
    this.folder = Files.createDirectories(folder);
    cluster = ProcessCluster.of(program, folder);
    environment.put("KVORUM_ADMIN", "127.0.0.1:" + cluster.adminPort(0));
    environment.put("KVORUM_ENDPOINTS", "127.0.0.1:" + cluster.clientPort(0));
    cluster.startAll();
    try {
      cluster.awaitReady();
      cluster.awaitNewestLevel();
    } catch (RuntimeException | AssertionError e) {
      cluster.close();
      throw e;
    }
  }

  /** The option by which a command in another cluster names this one, after a blank. */
  String from() {
    return " --from " + environment.get("KVORUM_ADMIN");
  }

  /** Runs {@code kv} in this process, and checks its exit code. */
  Typed kv(int exitCode, String words) {
    var typed = new Typed();
    environment.forEach(typed::and);
    return new KvRunner(typed).run(exitCode, words.split(" "));
  }

  /** Returns the first value that a successful command prints. */
  JsonNode json(String words) {
    try {
      return new ObjectMapper().readTree(kv(0, words).out());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts {@code kv} in a process of its own, which ends with this site at the latest. */
  Command start(String words) throws IOException {
    Path log = folder.resolve("command" + commands.size() + ".log");
    ProcessBuilder builder = PackagedNode.command(List.of(words.split(" ")));
    builder.environment().putAll(environment);
    commands.add(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start());
    return new Command(commands.getLast(), log);
  }

  /** Starts a copier, and waits until its standby has the first copy. */
  Command follow(String words) throws IOException {
    Command copier = start("standby follow " + words);
    copier.awaitOutput(" follows ");
    return copier;
  }

  /** Waits until the only standby of this cluster has all writes that its source has had so far. */
  void awaitRound() {
    long nowMillis = System.currentTimeMillis();
    ProcessCluster.await(
        "the standby has caught up",
        () ->
            cluster.admin(0, "GET", "/admin/standbys").findValues("dataAtMillis").stream()
                .anyMatch(date -> date.asLong() > nowMillis));
  }

  /** With their ETags, and without the time that they have left. */
  String rows(String keyspace) {
    String rows = kv(0, "scan --json --keyspace " + keyspace).out();
    assertHas("etag", rows);
    return rows.replaceAll("\"(ttlMs|expiresAtMillis)\":\\d+", "");
  }

  JsonNode row(String keyspace, String key) {
    return json("scan --json --keyspace %s --prefix %s".formatted(keyspace, key));
  }

  long etag(String keyspace, String key) {
    return Long.parseLong(row(keyspace, key).required("etag").asText().replace("\"", ""));
  }

  /** Sends one request without a body to the client port. */
  RawHttp.Answer send(String method, String path) throws IOException {
    try (var http = new RawHttp(cluster.clientPort(0), 60_000)) {
      return http.send(method, path, Map.of(), "");
    }
  }

  /** Checks both what a load balancer and what a client learn. */
  void assertRefuses(String keyspace) throws IOException {
    assertEquals(503, send("GET", "/health/keyspaces/" + keyspace).status());
    for (String method : List.of("GET", "PUT")) {
      assertHas("keyspace-elsewhere", send(method, "/kv/" + keyspace + "/k").body());
    }
  }

  /** Kills the node, and starts it again. */
  void restart() throws IOException, InterruptedException {
    cluster.kill(0);
    cluster.revive(0);
  }

  static void assertHas(String words, String text) {
    assertTrue(text.contains(words), () -> "no '" + words + "' in: " + text);
  }

  @Override
  public void close() {
    commands.forEach(each -> each.destroyForcibly().onExit().join());
    cluster.close();
  }

  /** A running {@code kv}, with the file of all that it prints. */
  record Command(Process process, Path log) {

    void awaitOutput(String words) {
      ProcessCluster.await(
          "the command prints " + words, () -> !process.isAlive() || output().contains(words));
      assertHas(words, output());
    }

    /** Returns its output. */
    String awaitExit(int exitCode) throws InterruptedException {
      if (!process.waitFor(3, TimeUnit.MINUTES)) {
        throw new OutOfTime("the command has not ended: " + output());
      }
      assertEquals(exitCode, process.exitValue(), this::output);
      return output();
    }

    /** kill -9. */
    void kill() throws InterruptedException {
      process.destroyForcibly().waitFor();
    }

    String output() {
      try {
        return Files.readString(log);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
