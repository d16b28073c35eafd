package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.process.LossCase.Survivors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the real commands that give up shards, in the states that {@link LossCase} draws. Five nodes
 * lose the last two. At first the disk of one other node is full. {@code -Dloss.seed=N} repeats a
 * run.
 */
@Tag("process")
@Tag("slow")
@Timeout(1_500)
class LossGuardsTest {
  private static final int KEYS = 25;
  private static final int RUNNING = 3;
  private static final String YES = " --yes --save-to - --give-up node3 --give-up node4";
  private static final Pattern ADVICE = Pattern.compile("To go on [^\\n]*?: kv (keyspaces .*)");

  /**
   * @param copy the replica that a running node has
   */
  private record LostShard(String id, long hashFrom, long hashTo, Optional<Copy> copy) {}

  private record Copy(int node, String replica) {}

  private final Map<String, List<LostShard>> lost = new HashMap<>();
  @TempDir private Path folder;
  @AutoClose private EmbeddedCluster cluster;

  @Test
  void noCommandDeletesACopyUnnoticedAndTheAdviceSavesTheSurvivors() throws Exception {
    long seed = Long.getLong("loss.seed", System.nanoTime());
    System.out.println("-Dloss.seed=" + seed);
    var random = new Random(seed);
    List<LossCase> cases = create(LossCase.drawn(random));
    loseTwoNodes(cases);
    damage(cases, Survivors.DAMAGED);
    startTheRest(Optional.of(random.nextInt(RUNNING)));
    for (LossCase each : cases) {
      checkGuards(each, each.survivors() == Survivors.DAMAGED);
      interrupt(each);
      checkGuards(each, each.survivors() == Survivors.DAMAGED);
    }

    stopTheRest();
    damage(cases, Survivors.DAMAGED_AFTER_THE_INTERRUPTION);
    startTheRest(Optional.empty());
    for (LossCase each : cases) {
      checkGuards(each, each.isDamagedInTheEnd());
      giveUp(each);
    }
  }

  /** Returns the cases that have a shard which the last two nodes take with them. */
  private List<LossCase> create(List<LossCase> cases) throws Exception {
    cluster = new EmbeddedCluster(folder, 5, Map.of("dead-after", "5s", "form-shards", "5"));
    cluster.startAll();
    cluster.await(Duration.ofSeconds(1), cluster::unrest);
    for (LossCase each : cases.subList(1, cases.size())) {
      int replicas = each.survivors() == Survivors.NONE ? 1 : 3;
      cluster.createKeyspace(each.keyspace(), replicas, "--shards 5 --engine lmdb");
      for (int key = 0; key < KEYS && each.survivors() != Survivors.NEVER_WRITTEN; key++) {
        assertEquals(201, cluster.send("PUT", path(each, key), "old").status());
      }
    }
    cluster.await(Duration.ofSeconds(2), cluster::unrest);
    kv(0, "backup create --to " + folder.resolve("backups"));
    kv(0, "shards compare"); // afterwards all replicas have applied all writes
    noteLostShards();
    List<LossCase> struck =
        cases.stream().filter(each -> lost.containsKey(each.keyspace())).toList();
    assertTrue(
        struck.contains(cases.getFirst()) && struck.size() > cases.size() / 2, lost::toString);
    return struck;
  }

  private void noteLostShards() throws IOException {
    JsonNode map = cluster.admin("/admin/cluster");
    Map<String, Integer> numbers = new HashMap<>();
    map.path("nodes")
        .forEach(node -> numbers.put(node.path("id").asText(), node.path("ordinal").asInt()));
    for (JsonNode shard : map.path("shards")) {
      List<Copy> left =
          shard
              .path("replicas")
              .valueStream()
              .map(
                  each ->
                      new Copy(
                          numbers.get(each.path("node").asText()), each.path("replica").asText()))
              .filter(copy -> copy.node() < RUNNING)
              .toList();
      if (left.size() <= shard.path("replicas").size() / 2) {
        lost.computeIfAbsent(shard.path("keyspace").asText(), _ -> new ArrayList<>())
            .add(
                new LostShard(
                    shard.path("id").asText(),
                    shard.path("hashFrom").asLong(),
                    shard.path("hashTo").asLong(),
                    left.stream().findFirst()));
      }
    }
  }

  /** The two take some last writes while the others are off. */
  private void loseTwoNodes(List<LossCase> cases) throws IOException {
    stopTheRest();
    try (var http = new RawHttp(cluster.port(3, 0), 60_000)) {
      for (LossCase each : cases) {
        for (int key = 0; key < KEYS && each.survivors() == Survivors.BEHIND; key++) {
          if (isLost(each, key)) {
            assertEquals(200, http.send("PUT", path(each, key), Map.of(), "unseen").status());
          }
        }
      }
    }
    cluster.stop(3);
    cluster.stop(4);
  }

  private void stopTheRest() throws IOException {
    for (int node = 0; node < RUNNING; node++) {
      cluster.stop(node);
    }
  }

  private void startTheRest(Optional<Integer> withoutRoom) throws Exception {
    for (int node = 0; node < RUNNING; node++) {
      if (withoutRoom.equals(Optional.of(node))) {
        cluster.startWithoutRoom(node);
      } else {
        cluster.start(node);
      }
    }
    cluster.await(
        Duration.ofSeconds(8),
        () -> {
          JsonNode loss = cluster.admin("/admin/keyspaces/default/lost");
          boolean isKnown = loss.path("shards").size() == lost.get("default").size();
          return isKnown && !loss.toString().contains("\"dead\":false") ? "" : loss.toString();
        });
  }

  private void damage(List<LossCase> cases, Survivors those) throws IOException {
    for (LossCase each : cases.stream().filter(one -> one.survivors() == those).toList()) {
      for (Copy copy : copiesOf(each)) {
        Path file =
            cluster.data(copy.node()).resolve("shards/lmdb/r" + copy.replica() + "/data.mdb");
        Files.write(
            file, "x".repeat(8192).getBytes(StandardCharsets.US_ASCII), StandardOpenOption.WRITE);
      }
    }
  }

  private void interrupt(LossCase each) throws IOException {
    String recover = "keyspaces recover " + each.keyspace();
    switch (each.interruption()) {
      case NOT_BEGUN -> {}
      case AFTER_THE_FENCE -> {
        List<String> ids =
            lost.get(each.keyspace()).stream().map(shard -> '"' + shard.id() + '"').toList();
        String body = "{\"shards\":%s,\"giveUp\":[\"3\",\"4\"]}".formatted(ids);
        String path = "/admin/keyspaces/%s/lost/fence".formatted(each.keyspace());
        RawHttp.Answer answer = RawHttp.once(cluster.port(0, 1), "POST", path, body);
        assertTrue(answer.status() < 300, answer::toString);
      }
      case FENCE_ONLY -> assertNamesCopies(each, kv(0, recover + " --lost --fence-only" + YES));
      case AFTER_THE_CHOICE ->
          assertNamesCopies(each, kv(0, recover + " --from-survivors --lost --step SAVE" + YES));
    }
  }

  /** Runs the commands without consent, so that none of them may change anything. */
  private void checkGuards(LossCase each, boolean isDamaged) {
    String name = each.keyspace();
    String options = YES.replace(" --yes", "");
    String shown = kv(3, "keyspaces recover " + name);
    boolean isUsable = !isDamaged && !copiesOf(each).isEmpty();
    assertEquals(isUsable, shown.contains(" survives, "), each + shown);
    assertNamesCopies(each, shown);
    assertNamesCopies(each, kv(3, "keyspaces recover " + name + " --lost" + options));
    assertNamesCopies(
        each, kv(3, "keyspaces recover " + name + " --from-survivors --lost" + options));
    if (isUsable) {
      String refusal = kv(3, "keyspaces recover " + name + " --lost" + YES);
      assertTrue(refusal.contains("nothing was changed"), each + refusal);
    }
  }

  private void giveUp(LossCase each) throws IOException {
    String name = each.keyspace();
    String command =
        switch (each.end()) {
          case ADVICE -> adviceFor(each) + " --yes --save-to -";
          case DROP -> "keyspaces drop " + name + " --lost" + YES;
          case RESTORE ->
              "backup restore latest --keyspace %s --in %s --replace --lost%s"
                  .formatted(name, folder.resolve("backups"), YES.replace(" --yes", ""));
        };
    assertNamesCopies(each, kv(0, command));
    boolean losesKeys =
        each.end() == LossCase.End.ADVICE && (each.isDamagedInTheEnd() || copiesOf(each).isEmpty());
    for (int key = 0; key < KEYS; key++) {
      boolean exists =
          each.end() != LossCase.End.DROP
              && each.survivors() != Survivors.NEVER_WRITTEN
              && !(losesKeys && isLost(each, key));
      RawHttp.Answer answer = cluster.send("GET", path(each, key), "");
      assertEquals(
          exists ? "old" : "404",
          answer.status() == 200 ? answer.body() : "" + answer.status(),
          each + " key " + key);
    }
  }

  private String adviceFor(LossCase each) {
    String shown = kv(3, "keyspaces recover " + each.keyspace());
    Matcher advice = ADVICE.matcher(shown.replace("to go on", "To go on"));
    assertTrue(advice.find(), shown);
    assertEquals(each.isDamagedInTheEnd(), shown.contains("first copy"), each + shown);
    return advice.group(1);
  }

  private void assertNamesCopies(LossCase each, String output) {
    for (LostShard shard : lost.get(each.keyspace())) {
      List<String> lines =
          output
              .lines()
              .filter(line -> line.matches(".*shard %s\\b.*".formatted(shard.id())))
              .toList();
      assertFalse(lines.isEmpty(), each + output);
      String said = String.join("\n", lines);
      for (int node = 0; node < RUNNING; node++) {
        assertEquals(
            shard.copy().map(Copy::node).equals(Optional.of(node)),
            said.contains("node" + node),
            each + output);
      }
      assertFalse(shard.copy().isPresent() && said.contains("no running node"), each + output);
    }
  }

  private List<Copy> copiesOf(LossCase each) {
    return lost.get(each.keyspace()).stream().flatMap(shard -> shard.copy().stream()).toList();
  }

  private boolean isLost(LossCase each, int key) {
    long hash =
        Integer.toUnsignedLong(PartitionKey.hash(("k" + key).getBytes(StandardCharsets.UTF_8)));
    return lost.get(each.keyspace()).stream()
        .anyMatch(shard -> shard.hashFrom() <= hash && hash < shard.hashTo());
  }

  private static String path(LossCase each, int key) {
    return "/kv/%s/k%d?timeout=30s".formatted(each.keyspace(), key);
  }

  private String kv(int exit, String command) {
    Typed typed = SickCluster.kvAt(cluster.port(0, 1), exit, command);
    return "\n" + command + "\n" + typed.out() + typed.err();
  }
}
