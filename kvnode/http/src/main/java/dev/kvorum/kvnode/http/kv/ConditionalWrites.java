package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.OptionalLong;

/**
 * Makes writes whose condition names several versions, although a shard compares with one only. If
 * the key has another allowed version, the write is tried again on the condition that this version
 * is still current. So each attempt is decided when it is applied, and a 412 is correct for the
 * version that it reports.
 */
record ConditionalWrites(Writer writer) {

  /** Makes one attempt. */
  @FunctionalInterface
  interface Writer {
    Outcome.OfWrite write(String keyspace, Command.Write command, long deadlineNanos);
  }

  /**
   * @param command with the condition {@link Preconditions#shardCondition}
   */
  Outcome write(
      String keyspace, Command.Write command, Preconditions preconditions, long deadlineNanos) {
    Outcome outcome = writer.write(keyspace, command, deadlineNanos);
    while (outcome instanceof Outcome.PreconditionFailed(OptionalLong found)
        && !hasNothingToTouch(command, found)
        && preconditions.allow(found)) {
      if (System.nanoTime() - deadlineNanos >= 0) {
        return new Outcome.Busy(Limit.KEY_CONTENTION); // other clients keep changing the key
      }
      outcome = writer.write(keyspace, conditionalOn(command, found), deadlineNanos);
    }
    return outcome;
  }

  private static boolean hasNothingToTouch(Command.Write command, OptionalLong found) {
    return command instanceof Command.Touch && found.isEmpty();
  }

  private static Command.Write conditionalOn(Command.Write command, OptionalLong found) {
    Condition unchanged =
        found.isPresent() ? new Condition.VersionIs(found.getAsLong()) : new Condition.Absent();
    return command.on(unchanged);
  }
}
