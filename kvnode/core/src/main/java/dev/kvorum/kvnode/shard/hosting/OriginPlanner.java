package dev.kvorum.kvnode.shard.hosting;

/** Decides where a replica gets its first keys when it is opened. Pure. */
final class OriginPlanner {
  /** What the replica's own engine has. */
  enum Content {
    LOST,
    /** All that its log doesn't have. */
    COMPLETE,
    HALF_TRANSFERRED,
    /** Nothing, as a split is yet to make it. */
    UNMADE_CHILD
  }

  /** The replica on this node from which it takes over keys. */
  enum Source {
    NONE,
    BEHIND,
    READY,
    LOST
  }

  enum Step {
    OPEN,
    OPEN_WITHOUT_STATE,
    RESUME_TRANSFER,
    BEGIN_IN_PARENT,
    WAIT,
    REPORT_DAMAGE
  }

  private OriginPlanner() {}

  static Step next(Content content, Source source, Ancestry ancestry) {
    Step blocked = source == Source.LOST ? Step.REPORT_DAMAGE : Step.WAIT;
    return switch (content) {
      case LOST -> Step.OPEN_WITHOUT_STATE;
      case COMPLETE -> Step.OPEN;
      case HALF_TRANSFERRED -> source == Source.READY ? Step.RESUME_TRANSFER : blocked;
      case UNMADE_CHILD ->
          source != Source.LOST && ancestry.split().isPresent() ? Step.BEGIN_IN_PARENT : blocked;
    };
  }
}
