package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import java.nio.file.Path;

/**
 * Engines during a key transfer in which all transferred keys are already deleted, so that the
 * tests begin with an empty engine.
 */
public record TransferringUnderTest(EngineUnderTest own, EngineUnderTest source, Stage stage)
    implements dev.kvorum.kvnode.engine.EngineSubject {

  /** The progress of the transfer when the test begins. */
  public enum Stage {
    /** Nothing is copied, and there is a tombstone for every transferred key. */
    BEGUN,
    /** Half of the keys were copied and then deleted. */
    HALF,
    /** Slices are searched before batches and applied after them. */
    COPYING,
    /** All keys were copied; the remaining tombstones are obsolete. */
    DONE
  }

  @Override
  public EngineStore open(Path directory) {
    return new TransferringStore(
        own.open(directory.resolve("own")), source.open(directory.resolve("source")), stage);
  }

  @Override
  public void crash(EngineStore store) {
    TransferringStore adopting = (TransferringStore) store;
    own.crash(adopting.owns());
    source.crash(adopting.sources());
  }
}
