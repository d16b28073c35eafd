package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A split divides the locks of an attempt between parent and child. */
class SplitLocksTest {

  private static final HashRange LOWER = HashRange.even(2).getFirst();
  private static final HashRange UPPER = HashRange.even(2).getLast();
  private static final AttemptId ATTEMPT = new AttemptId(1, 1, 1, -1, 1);

  /** Otherwise a replica of the child that copies its keys late has no lock, and the others do. */
  @Test
  void ruleT14_aFinishInTheParentLeavesTheLocksThatItsChildHasStillToCopy() {
    var lineage = new LineageModel();
    KeyValueMachine parent = lineage.begin(ShardState.begin(1, HashRange.ALL, 1));
    var log = new ScriptedLog(parent);
    var low = put(SplitAndMergeTest.keyIn(LOWER, 0), "v");
    var high = put(SplitAndMergeTest.keyIn(UPPER, 0), "v");
    log.apply(new TransactionStep.Prepare(ATTEMPT, List.of(low, high), 0, false));
    byte[] lockOfChild =
        parent.transactions().locks().all().stream()
            .filter(locks -> UPPER.contains(locks.hash()))
            .findFirst()
            .orElseThrow()
            .engineKey();
    log.apply(new ShardCommand.Split(2, SplitAndMergeTest.child(2, UPPER)));

    log.apply(new TransactionStep.Finish(ATTEMPT, low.hash(), Tickets.NONE));

    assertEquals(Set.of(), parent.transactions().locks().attempts());
    assertTrue(parent.engine().get(lockOfChild).isPresent(), "the child's lock stays");
  }
}
