package dev.kvorum.kvnode.process;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** A keyspace of {@link LossGuardsTest}, with the state in which the commands find it. */
record LossCase(String keyspace, Survivors survivors, Interruption interruption, End end) {

  /** What the running nodes have of the lost shards. */
  enum Survivors {
    SOUND,
    BEHIND,
    NEVER_WRITTEN,
    DAMAGED,
    DAMAGED_AFTER_THE_INTERRUPTION,
    NONE
  }

  /** How far an earlier command has come. */
  enum Interruption {
    NOT_BEGUN,
    AFTER_THE_FENCE,
    FENCE_ONLY,
    AFTER_THE_CHOICE
  }

  /** The command that gives the shards up in the end. */
  enum End {
    ADVICE,
    DROP,
    RESTORE
  }

  /**
   * Each kind of survivors after each interruption, and the keyspace that a cluster begins with.
   */
  static List<LossCase> drawn(RandomGenerator random) {
    List<LossCase> cases = new ArrayList<>();
    Interruption[] interruptions = Interruption.values();
    Interruption ofDefault = interruptions[random.nextInt(interruptions.length)];
    cases.add(new LossCase("default", Survivors.NEVER_WRITTEN, ofDefault, End.ADVICE));
    for (Survivors survivors : Survivors.values()) {
      for (Interruption interruption : interruptions) {
        End end = List.of(End.ADVICE, End.ADVICE, End.DROP, End.RESTORE).get(random.nextInt(4));
        cases.add(new LossCase("case" + cases.size(), survivors, interruption, end));
      }
    }
    return cases;
  }

  boolean isDamagedInTheEnd() {
    return survivors == Survivors.DAMAGED || survivors == Survivors.DAMAGED_AFTER_THE_INTERRUPTION;
  }
}
