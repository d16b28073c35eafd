package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import java.util.Optional;

/**
 * The begin of a replica's retained log. The log has the entries after {@code position}; the state
 * up to there is stored elsewhere.
 *
 * @param shard the shard that the replica belongs to; 0 is meta
 * @param membership the Raft group's members as of {@code position}
 * @param state where the state up to {@code position} is stored
 */
public record LogBase(long shard, LogPosition position, Membership membership, State state) {

  /** Where a replica's state as of a position is stored. */
  public sealed interface State {

    State NOTHING = new Nothing();
    State IN_ENGINE = new InEngine();

    /**
     * There is no state: the replica is one of the first of its group, or waits for a snapshot of
     * the leader.
     */
    record Nothing() implements State {}

    /** The engine itself is durable up to the position. */
    record InEngine() implements State {}

    /**
     * The state is in a snapshot file.
     *
     * @param file name under {@code snapshots/}
     */
    record InSnapshot(String file) implements State {}

    /** The state is made from another replica on the same node. */
    record InParent(Parent parent) implements State {}
  }

  /**
   * The source of a child's first state after a split.
   *
   * @param replica of the parent, on the same node
   * @param index of the split in the parent's log, which is committed
   */
  public record Parent(long replica, long index) {}

  private static final String IN_ENGINE = "engine";
  private static final String IN_PARENT = "split-";

  /** The replica that the first state is made from, as long as it is stored nowhere else. */
  public Optional<Parent> parent() {
    return state instanceof State.InParent(Parent parent) ? Optional.of(parent) : Optional.empty();
  }

  /**
   * The encoding of the state in the log: the name of a snapshot file, or a text that can't be such
   * a name.
   */
  String stateCode() {
    return switch (state) {
      case State.Nothing _ -> "";
      case State.InEngine _ -> IN_ENGINE;
      case State.InSnapshot(String file) -> file;
      case State.InParent(Parent parent) ->
          IN_PARENT
              + Long.toUnsignedString(parent.replica())
              + "-"
              + Long.toUnsignedString(parent.index());
    };
  }

  /** The opposite of {@link #stateCode}. */
  static State stateOf(String code) {
    if (code.isEmpty()) {
      return State.NOTHING;
    }
    if (code.equals(IN_ENGINE)) {
      return State.IN_ENGINE;
    }
    if (!code.startsWith(IN_PARENT)) {
      return new State.InSnapshot(code);
    }
    String[] parts = code.split("-");
    return new State.InParent(
        new Parent(Long.parseUnsignedLong(parts[1]), Long.parseUnsignedLong(parts[2])));
  }
}
