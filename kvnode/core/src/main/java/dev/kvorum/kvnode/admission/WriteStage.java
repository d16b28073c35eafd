package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** A stage of admission that a write passes on its way to a shard. Any thread. */
interface WriteStage {

  /** A write that the stage doesn't count skips it. */
  boolean counts(Write write);

  /**
   * Passes the write on, possibly after a wait, or refuses it. Returns an outcome for each write of
   * a group, and otherwise a single outcome.
   *
   * @param next runs the later stages, and then the write
   */
  List<Outcome.OfWrite> admit(Write write, Function<Write, List<Outcome.OfWrite>> next);

  /**
   * A single write, a group of writes, or a transaction.
   *
   * @param waitUntilNanos the end of its {@link WaitBudget}
   */
  record Write(String keyspace, Command command, long deadlineNanos, long waitUntilNanos) {

    int outcomeCount() {
      return command instanceof WriteGroup group ? group.writes().size() : 1;
    }

    List<Outcome.OfWrite> refused(Outcome.Refusal why) {
      return Collections.nCopies(outcomeCount(), why);
    }

    Write with(Command other) {
      return new Write(keyspace, other, deadlineNanos, waitUntilNanos);
    }
  }
}
