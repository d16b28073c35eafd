package dev.kvorum.kvnode.engine;

import dev.kvorum.kvnode.engine.transfer.TransferringUnderTest;
import dev.kvorum.kvnode.engine.transfer.TransferringUnderTest.Stage;
import java.util.stream.Stream;

/** Everything that must fulfil the engine contract. */
final class EngineSubjects {

  private EngineSubjects() {}

  /**
   * All engines, and key transfers into each of them from its own and from other kinds, in every
   * stage.
   */
  static Stream<EngineSubject> all() {
    return Stream.concat(
        Stream.of(EngineUnderTest.values()),
        Stream.of(Stage.BEGUN, Stage.HALF, Stage.DONE)
            .flatMap(
                stage ->
                    Stream.of(EngineUnderTest.values())
                        .map(own -> adopting(own, stage.ordinal(), stage))));
  }

  /** All engines, and engines during a running key transfer. */
  static Stream<EngineSubject> busy() {
    return Stream.concat(
        Stream.of(EngineUnderTest.values()),
        Stream.of(EngineUnderTest.values()).map(own -> adopting(own, 1, Stage.COPYING)));
  }

  private static EngineSubject adopting(EngineUnderTest own, int further, Stage stage) {
    EngineUnderTest[] kinds = EngineUnderTest.values();
    EngineUnderTest source = kinds[(own.ordinal() + further) % kinds.length];
    return new TransferringUnderTest(own, source, stage);
  }
}
