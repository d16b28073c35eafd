package dev.kvorum.kvnode.shard.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FencesTest {
  private static final int NODES = 6;
  private static final HashRange LOWER = HashRange.even(2).getFirst();
  private static final HashRange UPPER = HashRange.even(2).getLast();

  @ParameterizedTest
  @EnumSource(EngineUnderTest.class)
  void ruleT1_noFenceFallsWhateverIsMerged(EngineUnderTest kind, @TempDir Path folder) {
    var random = new SplittableRandom(1);
    try (var engines = new OpenEngines(folder)) {
      Engine engine = engines.open(kind);
      for (int round = 1; round <= 200; round++) {
        var batch = new Batch(round);
        Map<Long, Long> highest = new HashMap<>();
        var receiver = new Fences();
        var donor = new Fences();
        receiver.reload(engine, round % 2 == 0 ? LOWER : UPPER);
        donor.reload(engine, round % 2 == 0 ? UPPER : LOWER);
        for (int step = 0; step < 12; step++) {
          Fences fences = random.nextBoolean() ? receiver : donor;
          long node = 1 + random.nextLong(NODES);
          if (random.nextBoolean()) {
            long number = 100L * round + random.nextLong(100);
            fences.raise(node, number, batch);
            highest.merge(node, number, Math::max);
          } else {
            fences.mergeIntoCommon(List.of(node, 1 + random.nextLong(NODES)), batch);
          }
        }
        var side = new ShardTable.Side(HashRange.ALL, Counters.ZERO, List.of(donor));
        receiver.absorb(new ShardTable.Merge(side, side, Counters.ZERO, 0), batch);
        engine.apply(batch);

        var restarted = new Fences();
        restarted.reload(engine, HashRange.ALL);
        highest.forEach(
            (node, number) -> {
              assertTrue(receiver.of(node).orElseThrow() >= number);
              assertEquals(receiver.of(node), restarted.of(node));
            });
      }
    }
  }

  @Test
  void aLateAttemptOfAFormerNodeStaysForgottenAndAnOpenOneOfAMemberGoesOn() {
    KeyValueMachine machine = new LineageModel().begin(ShardState.begin(1, HashRange.ALL, 1));
    var log = new ScriptedLog(machine);
    log.apply(new TransactionStep.Forget(List.of(attempt(1, 5), attempt(2, 20), attempt(3, 30))));
    log.apply(new TransactionStep.MergeFences(0, List.of(2L, 3L)));
    machine.reload();

    DecisionTable table = machine.transactions().decisions();
    assertEquals("[1]", Arrays.toString(table.fences().nodesBelow(Long.MAX_VALUE)));
    assertEquals(Optional.of(new Outcome.Forgotten(30)), table.find(attempt(2, 20)));
    assertEquals(Optional.empty(), table.find(attempt(1, 6)));
    assertEquals(Optional.empty(), table.find(attempt(4, 31)), "a new node");
  }

  @Test
  void forgettingAnAttemptWritesOnlyItsOwnFence() {
    var table = new DecisionTable();
    table.forget(List.of(attempt(1, 1), attempt(2, 1), attempt(3, 1)), new Batch(1));
    var batch = new Batch(2);
    table.forget(List.of(attempt(2, 2)), batch);
    assertEquals(1, batch.changes().size());
  }

  private static AttemptId attempt(long node, long number) {
    return new AttemptId(node, 1, number, 0, 1);
  }
}
