package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.powerloss.Preload;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Three real nodes, named node0 to node2, which {@code sickness.c} can make sick, and whose dates
 * {@code date.c} can shift.
 */
final class SickCluster implements AutoCloseable {
  private static final int NODES = 3;

  final ProcessCluster nodes;
  private final Path folder;
  private volatile List<String> flags = List.of();

  SickCluster(Path folder) throws IOException, InterruptedException {
    this.folder = folder;
    String libraries = Preload.library("sickness") + ":" + Preload.library("date");
    shiftAllDates(Duration.ZERO);
    nodes = ProcessCluster.of(arguments -> program(arguments, libraries), folder, NODES);
    nodes.startAll();
    nodes.awaitReady();
    nodes.awaitNewestLevel();
  }

  /** For the nodes that start from now on. */
  void setFlags(String... more) {
    flags = List.of(more);
  }

  /** Sets how far a node's date is ahead of the real one. The date of a running node jumps. */
  void shiftDate(int node, Duration shift) throws IOException {
    writeShift(folder.resolve("node" + node + ".date"), shift);
  }

  /** Writes the file that {@code date.c} reads. */
  static void writeShift(Path file, Duration shift) throws IOException {
    ByteBuffer seconds = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
    // The node has mapped this file, so it must not be truncated.
    Files.write(file, seconds.putLong(shift.toSeconds()).array(), StandardOpenOption.CREATE);
  }

  void shiftAllDates(Duration shift) throws IOException {
    for (int node = 0; node < NODES; node++) {
      shiftDate(node, shift);
    }
  }

  /** Returns the cure. */
  Closeable infect(int node, String fault, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(nodes.pid(node) + "." + fault), text);
    return () -> Files.delete(file);
  }

  /** As a node sees them: name and text of each, the next step and its command. */
  String warnings(int asked) {
    return nodes
        .admin(asked, "GET", "/admin/overview")
        .path("warnings")
        .valueStream()
        .map(
            each ->
                Stream.of("text", "next", "command")
                    .map(member -> each.path(member).asText())
                    .collect(Collectors.joining(" ", each.path("name").asText() + ": ", "\n")))
        .collect(Collectors.joining());
  }

  void awaitWarning(int asked, String part) {
    ProcessCluster.await("the warning " + part, () -> warnings(asked).contains(part));
  }

  /** The shards that a node leads, as it says itself. */
  long leaderships(int node) {
    JsonNode status = nodes.awaitStatus(node);
    return status
        .path("shards")
        .valueStream()
        .filter(shard -> shard.path("leaderNode").equals(status.path("nodeId")))
        .count();
  }

  /** Sends one request, and no second one. */
  RawHttp.Answer send(int node, String method, String path, String body) {
    try (var http = new RawHttp(nodes.clientPort(node), 15_000)) {
      return http.send(method, path, Map.of(), body);
    } catch (IOException e) {
      throw new OutOfTime("%s %s through node%d: %s".formatted(method, path, node, e));
    }
  }

  /** The body of an answer that has to be a success. */
  String succeed(int node, String method, String path, String body) {
    RawHttp.Answer answer = send(node, method, path, body);
    String request = "%s %s through node%d: %s".formatted(method, path, node, answer);
    if (answer.status() == 503 || answer.status() == 504) {
      throw new OutOfTime(request);
    }
    assertTrue(answer.status() < 300, request);
    return answer.body();
  }

  /** Runs {@code kv}, which has to succeed. */
  String kv(int node, String command) {
    return kvAt(nodes.adminPort(node), command);
  }

  static String kvAt(int adminPort, String command) {
    return kvAt(adminPort, 0, command).out();
  }

  static Typed kvAt(int adminPort, int expected, String command) {
    Typed typed = Typed.with("KVORUM_ADMIN", "127.0.0.1:" + adminPort);
    int exit = typed.run(command.split(" "));
    if (exit == ExitCode.UNKNOWN.number() || typed.err().contains("(503)")) {
      throw new OutOfTime(typed.err());
    }
    assertEquals(expected, exit, () -> typed.out() + typed.err());
    return typed;
  }

  String log(int node) {
    return ProcessCluster.log(folder, node);
  }

  @Override
  public void close() {
    nodes.close();
  }

  private ProcessBuilder program(List<String> arguments, String libraries) {
    List<String> all = new ArrayList<>(arguments);
    Path name = Path.of(arguments.get(1)).getFileName();
    all.add("--name=" + name);
    all.addAll(flags);
    ProcessBuilder builder = PackagedNode.command(all);
    builder.environment().put("LD_PRELOAD", libraries);
    builder.environment().put("DATE_SHIFT_FILE", folder.resolve(name + ".date").toString());
    builder.environment().put("SICKNESS_DIR", folder.toString());
    return builder;
  }
}
