package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.OptionalLong;

/** Code of a mutant: only the replica where a client waits stores how long a key lives. */
public final class ForgottenTtl {

  private ForgottenTtl() {}

  static Outcome.OfWrite apply(
      VersionedValues values,
      Command.Write write,
      long nowMillis,
      Batch batch,
      boolean wantsOutcome) {
    return values.apply(
        !wantsOutcome && write instanceof Command.Put put
            ? new Command.Put(
                put.key(), put.value(), OptionalLong.of(0), put.condition(), put.requestId())
            : write,
        nowMillis,
        batch,
        wantsOutcome);
  }
}
