package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.backup.ScriptedReplica.Write;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.node.NodeEngines;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Rule L15 in generated histories of a leaderless keyspace. Replicas miss writes, stop early, join
 * late and are damaged, while their shards forget deletions. Some of them are salvaged, and what
 * the restore would load is compared with the history.
 */
class LeaderlessSalvagePropertyTest {

  private static final int CASES_IN_MEMORY = 60;

  /** Opening a replica takes most of the time there. */
  private static final int CASES_ON_DISK = 8;

  private static final int DISKS = 5;
  private static final int STEPS = 70;
  private static final List<HashRange> SHARDS = HashRange.even(2);
  private static final List<String> KEYS = IntStream.range(0, 16).mapToObj(i -> "k" + i).toList();

  /** The cases of each engine must have all of these. */
  private enum Seen {
    NEWEST_OF_SEVERAL,
    KEPT_DELETION,
    FORGOTTEN_DELETION,
    DOUBT,
    LACKED_BY_AN_INCOMPLETE_REPLICA,
    MISSED_BY_A_COMPLETE_REPLICA,
    MISSING_SHARD
  }

  @TempDir private Path folder;

  private final Set<Seen> seen = EnumSet.noneOf(Seen.class);
  private final List<Write> history = new ArrayList<>();

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  void ruleL15_noLivingKeyIsDroppedAndNoKnownDeletionIsUndone(EngineKind kind) throws Exception {
    try (var engines = new NodeEngines(folder, kind)) {
      int cases = kind == EngineKind.MEMORY ? CASES_IN_MEMORY : CASES_ON_DISK;
      for (int seed = 0; seed < cases; seed++) {
        var random = new Random(seed);
        history.clear();
        List<List<ScriptedReplica>> shards = new ArrayList<>();
        for (int shard = 0; shard < SHARDS.size(); shard++) {
          shards.add(live(shard, engines, random));
        }
        salvageAndCheck(shards, random, "seed " + seed);
        shards.forEach(replicas -> replicas.forEach(ScriptedReplica::close));
      }
    }
    assertEquals(EnumSet.allOf(Seen.class), seen);
  }

  /** Returns all replicas that the shard has ever had. */
  private List<ScriptedReplica> live(int shard, NodeEngines engines, Random random) {
    List<ScriptedReplica> all = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      all.add(new ScriptedReplica(engines.next(), shard, SHARDS.get(shard), 0));
      all.getLast().sweep(List.of());
    }
    List<ScriptedReplica> members = new ArrayList<>(all);
    List<String> keys = KEYS.stream().filter(key -> shardOf(key) == shard).toList();
    long forgotten = 0;
    for (long version = 1; version <= STEPS; version++) {
      int step = random.nextInt(100);
      if (step < 75) {
        var write = new Write(any(keys, random), version, random.nextInt(5) < 2);
        history.add(write);
        any(members, random).store(write);
        members.stream().filter(_ -> random.nextBoolean()).forEach(each -> each.store(write));
      } else if (step < 88) { // rule L9: all members sweep before the shard forgets
        members.forEach(each -> each.sweep(members));
        forgotten = random.nextLong(Math.max(forgotten, version - 10), version);
        for (ScriptedReplica member : members) {
          member.enter(forgotten);
          if (random.nextInt(4) > 0) {
            member.removeForgotten();
          }
        }
      } else if (all.size() < DISKS && (step < 94 || version > STEPS - 10)) {
        // The disk of the replica that is replaced stays as it is.
        members.remove(random.nextInt(members.size()));
        var learner = new ScriptedReplica(engines.next(), shard, SHARDS.get(shard), forgotten);
        members.getFirst().readable().stream()
            .filter(_ -> random.nextBoolean())
            .forEach(learner::store);
        all.add(learner);
        if (version > STEPS / 2 && random.nextBoolean()) {
          break; // the cluster ends before the learner has swept
        }
        learner.sweep(members);
        members.add(learner);
      }
    }
    for (ScriptedReplica replica : all) {
      switch (random.nextInt(8)) {
        case 0, 1 -> replica.damageFrom(any(keys, random));
        case 2 -> replica.damageLog();
        default -> {}
      }
    }
    return all;
  }

  private void salvageAndCheck(List<List<ScriptedReplica>> shards, Random random, String seed)
      throws Exception {
    for (int choice = 0; choice < 6; choice++) {
      var repository = new BackupRepository("memory", new MemoryTarget(), BackupKey.of(Map.of()));
      List<ScriptedReplica> salvaged = new ArrayList<>();
      List<String> ids = new ArrayList<>();
      for (int disk = 0; disk < DISKS; disk++) {
        List<ScriptedReplica> here = new ArrayList<>();
        for (List<ScriptedReplica> replicas : shards) {
          if (disk < replicas.size() && random.nextBoolean()) {
            here.add(replicas.get(disk));
          }
        }
        ids.add(random.nextInt(disk + 1), ScriptedDisk.salvage(repository, disk, here));
        salvaged.addAll(here);
      }
      var outcome = SalvageOutcome.of(repository, ids, Optional.empty());
      for (String key : KEYS) {
        checkKey(key, ofShard(salvaged, shardOf(key)), outcome, seed + ", key " + key);
      }
      assertEquals(
          KEYS.stream().anyMatch(outcome::doubts), outcome.warns("may have been deleted"), seed);
      checkGaps(salvaged, outcome, seed);
    }
  }

  private void checkKey(
      String key, List<ScriptedReplica> replicas, SalvageOutcome outcome, String what) {
    List<Write> rows =
        replicas.stream().flatMap(each -> rowOf(each, key).stream()).distinct().toList();
    Optional<Write> newest = rows.stream().max(Comparator.comparingLong(Write::version));
    if (newest.filter(write -> !write.isDeletion()).isEmpty()) {
      assertFalse(outcome.values().containsKey(key), what);
      note(Seen.KEPT_DELETION, rows.stream().anyMatch(write -> !write.isDeletion()));
      return;
    }
    long version = newest.orElseThrow().version();
    List<ScriptedReplica> lacking =
        replicas.stream().filter(each -> rowOf(each, key).isEmpty()).toList();
    List<ScriptedReplica> forgetting =
        lacking.stream().filter(each -> wasDeleted(key, version, each.forgotten())).toList();
    if (forgetting.stream().anyMatch(ScriptedReplica::isCompleteAndUndamaged)) {
      assertFalse(outcome.values().containsKey(key), what);
      seen.add(Seen.FORGOTTEN_DELETION);
      return;
    }
    assertEquals(Long.toString(version), outcome.values().get(key), what);
    List<ScriptedReplica> unsure =
        lacking.stream().filter(each -> version <= each.forgotten()).toList();
    assertTrue(forgetting.isEmpty() || outcome.doubts(key), what);
    assertFalse(unsure.isEmpty() && outcome.doubts(key), what);
    note(Seen.DOUBT, !forgetting.isEmpty());
    note(Seen.LACKED_BY_AN_INCOMPLETE_REPLICA, !unsure.isEmpty() && !outcome.doubts(key));
    note(Seen.NEWEST_OF_SEVERAL, rows.size() > 1);
    note(
        Seen.MISSED_BY_A_COMPLETE_REPLICA,
        lacking.stream().anyMatch(ScriptedReplica::isCompleteAndUndamaged));
  }

  private boolean wasDeleted(String key, long after, long upTo) {
    return history.stream()
        .filter(write -> write.key().equals(key) && write.isDeletion())
        .anyMatch(write -> after < write.version() && write.version() <= upTo);
  }

  private void checkGaps(List<ScriptedReplica> salvaged, SalvageOutcome outcome, String seed) {
    for (int shard = 0; shard < SHARDS.size(); shard++) {
      int hash = (int) SHARDS.get(shard).from();
      assertEquals(
          ofShard(salvaged, shard).stream().noneMatch(ScriptedReplica::isWhole),
          outcome.plan().gaps().stream().anyMatch(gap -> gap.contains(hash)),
          seed);
    }
    assertEquals(!outcome.plan().gaps().isEmpty(), outcome.warns("carts lacks shards"), seed);
    note(Seen.MISSING_SHARD, !outcome.plan().gaps().isEmpty());
  }

  private void note(Seen what, boolean hasHappened) {
    if (hasHappened) {
      seen.add(what);
    }
  }

  private static Optional<Write> rowOf(ScriptedReplica replica, String key) {
    return replica.readable().stream().filter(write -> write.key().equals(key)).findAny();
  }

  private static List<ScriptedReplica> ofShard(List<ScriptedReplica> replicas, int shard) {
    return replicas.stream().filter(each -> each.shard() == shard).toList();
  }

  private static int shardOf(String key) {
    return SHARDS.getFirst().contains(PartitionKey.hash(key.getBytes(UTF_8))) ? 0 : 1;
  }

  private static <T> T any(List<T> all, Random random) {
    return all.get(random.nextInt(all.size()));
  }
}
