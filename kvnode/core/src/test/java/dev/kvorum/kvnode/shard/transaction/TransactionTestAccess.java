package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.route.Router;
import java.util.List;

/** Lets tests of other packages take single steps of a coordinator. */
public final class TransactionTestAccess {

  private TransactionTestAccess() {}

  /** Finishes the hashes of the tickets as one part, in the first keyspace. */
  public static void finish(
      Router router, Clock clock, AttemptId attempt, Tickets tickets, Runnable whenCovered) {
    new Steps(router, Keyspace.FIRST, clock, () -> {})
        .finish(attempt, List.copyOf(tickets.hashes()), tickets, whenCovered);
  }
}
