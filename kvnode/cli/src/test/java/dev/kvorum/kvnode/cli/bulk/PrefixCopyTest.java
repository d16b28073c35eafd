package dev.kvorum.kvnode.cli.bulk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.cli.admin.AdminAnswer;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class PrefixCopyTest {

  private static final long NOW = 5000;
  private static final PrefixCopy COPY = new PrefixCopy(bytes("a"), false, false);
  private static final BackupRow PERMANENT = row("a1", StoredValue.NEVER);

  @Test
  void eachKeyOfThePrefixGetsWhatIsLeftOfItsTtl() throws IOException {
    Set<String> lines = ConcurrentHashMap.newKeySet();
    try (var node =
        new BatchServer(
            line -> {
              lines.add(line.toString().replace("\"", ""));
              return line.has("ttl") ? 412 : 201;
            })) {
      PrefixResult result =
          run(
              COPY,
              raft(node.url()),
              PERMANENT,
              row("a2", NOW + 1),
              row("a3", NOW),
              row("b", NOW + 1));

      assertEquals(
          Set.of(
              "{key64:YTE,ifNoneMatch:*,value64:dg,ttl:none}",
              "{key64:YTI,ifNoneMatch:*,value64:dg,ttlMs:1}"),
          lines);
      assertEquals(
          "prefix a of keyspace default is restored: 1 written, 1 existing left alone, 1 expired, from b",
          result.text("b"));
    }
  }

  @Test
  void aLeaderlessKeyspaceGetsNothingThatItCannotKeep() throws IOException {
    try (var node = new BatchServer(_ -> 200)) {
      var carts = new LiveKeyspace(ports(node.url()), "default", true);

      assertFails(ExitCode.USAGE, "--overwrite", () -> run(COPY, carts, PERMANENT));
      assertFails(
          ExitCode.USAGE,
          "TTLs",
          () -> run(new PrefixCopy(bytes("a"), true, false), carts, PERMANENT, row("a2", NOW + 1)));
      assertEquals(List.of(), node.bodies);
    }
  }

  @Test
  void aRefusedKeyEndsTheReading() throws IOException {
    try (var node = new BatchServer(_ -> 403)) {
      PrefixCopy.Source endless =
          sink -> {
            while (true) {
              sink.accept(List.of(PERMANENT));
            }
          };

      assertFails(
          ExitCode.FAILED,
          "a key was refused: status 403",
          () -> COPY.run(endless, raft(node.url()), () -> Instant.ofEpochMilli(NOW), System.err));
    }
  }

  @Test
  void aLostAnswerStaysUnknownAfterARefusal() throws IOException {
    try (var node =
        new ScriptedServer(
            ScriptedServer.problem(504, "outcome-unknown"),
            ScriptedServer.problem(401, "unauthenticated"))) {
      assertFails(ExitCode.UNKNOWN, "safe to repeat", () -> run(COPY, raft(node.url()), PERMANENT));
    }
  }

  @Test
  void portsOfTwoClustersAreRefused() throws IOException {
    ClusterInfo cluster =
        AdminAnswer.read(
                bytes(
                    "{\"clusterId\":\"a\",\"operations\":[],\"keyspaces\":[{\"name\":\"default\"}]}"),
                ClusterInfo.class)
            .value();
    try (var own = nodeOf("a");
        var other = nodeOf("b")) {
      assertFails(
          ExitCode.FAILED,
          other.url() + " is of cluster b",
          () ->
              LiveKeyspace.find(
                  ports(own.url() + "," + other.url()), cluster, Optional.empty(), "default"));
    }
  }

  private static ScriptedServer nodeOf(String cluster) throws IOException {
    return new ScriptedServer(
        ScriptedServer.response(
            200, "{\"nodeId\":\"1\",\"phase\":\"ready\",\"clusterId\":\"%s\"}".formatted(cluster)));
  }

  private static void assertFails(ExitCode code, String words, Runnable action) {
    var failed = assertThrows(CommandFailedException.class, action::run);
    String text = failed.getMessage() + "\n" + failed.advice();
    assertEquals(code, failed.exitCode(), text);
    assertTrue(text.contains(words), text);
  }

  private static PrefixResult run(PrefixCopy copy, LiveKeyspace keyspace, BackupRow... rows) {
    return copy.run(
        sink -> sink.accept(List.of(rows)), keyspace, () -> Instant.ofEpochMilli(NOW), System.err);
  }

  private static LiveKeyspace raft(String url) {
    return new LiveKeyspace(ports(url), "default", false);
  }

  private static Endpoints ports(String urls) {
    return new Endpoints(Endpoint.parseList(urls), Duration.ofMinutes(1));
  }

  private static BackupRow row(String key, long expiresAtMillis) {
    return new BackupRow(bytes(key), bytes("v"), 1, expiresAtMillis);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
