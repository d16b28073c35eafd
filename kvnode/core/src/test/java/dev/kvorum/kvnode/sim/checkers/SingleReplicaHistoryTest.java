package dev.kvorum.kvnode.sim.checkers;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Histories that break the promises of {@code w=one} are refused. */
class SingleReplicaHistoryTest {

  private static final Outcome.OfRead MISSING = new Outcome.Missing(OptionalLong.empty());

  private final SingleReplicaHistory history = new SingleReplicaHistory(new RunTotals());

  @Test
  void aWriteIsLostToANewerOneOnly() {
    history.written("k", new Outcome.Replaced(7));

    history.checkKept("k", found(8));
    assertThrows(SimFailure.class, () -> history.checkKept("k", found(6)));
    assertThrows(SimFailure.class, () -> history.checkKept("k", MISSING));
  }

  @Test
  void aDeletedValueStaysAway() {
    history.written("k", new Outcome.Replaced(7));
    history.written("k", new Outcome.Deleted(8));

    history.checkKept("k", MISSING);
    assertThrows(SimFailure.class, () -> history.checkKept("k", found(7)));
  }

  private static Outcome.OfRead found(long version) {
    return new Outcome.Found(new byte[0], version, OptionalLong.empty());
  }
}
