package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.standby.Handover;
import java.util.SplittableRandom;

/** What happens to a standby between two of its steps. */
enum Strike {
  KILL_COPIER,
  SECOND_COPIER,
  /** A second copier takes over, and the frozen one goes on some seconds later. */
  FREEZE_COPIER,
  /** For as long as the source lets a pause last. */
  FREEZE_ONLY_COPIER,
  KILL_SOURCE,
  KILL_STANDBY,
  /** Copies of earlier requests arrive. */
  REPLAY;

  void hit(TwoClusters two) {
    two.context.totals().count("strikes: " + this);
    two.context
        .trace()
        .note("strike", ordinal(), 0, () -> this + " after " + two.copiers.requests.last());
    switch (this) {
      case KILL_COPIER -> {
        two.copiers.kill();
        two.source.pass(two.random.nextLong(2_000));
        two.copiers.start();
      }
      case SECOND_COPIER -> two.copiers.start();
      case FREEZE_COPIER -> {
        Copiers copiers = two.copiers;
        copiers.freeze();
        copiers.start();
        two.context.events().after(two.random.nextLong(8 * SECOND), copiers::thaw);
      }
      case FREEZE_ONLY_COPIER -> {
        two.copiers.freeze();
        two.source.skipUntil(two.context.now() + Handover.PAUSE_MAX.toNanos());
        two.source.pass(two.random.nextLong(3_000));
        two.copiers.thaw();
      }
      case KILL_SOURCE -> restart(two.source, two.random);
      case KILL_STANDBY -> restart(two.target, two.random);
      case REPLAY -> two.copiers.requests.replay(_ -> two.random.nextBoolean());
    }
  }

  private static void restart(Side side, SplittableRandom random) {
    side.switchOff();
    side.pass(random.nextLong(3_000));
    side.switchOn();
  }
}
