package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.shard.machine.result.Tickets;

/** Wrong code for the mutants of transactions. */
final class BrokenLocks {
  private BrokenLocks() {}

  static boolean commitsAnyTicket(Tickets tickets, int hash, long ticket) {
    return tickets.hashes().contains(hash);
  }

  static void addUnderReserved(ChangeIndex index, ChangedRow row, long version, Batch batch) {
    index.add(row, new IndexedChange(version, 0, row).etag(), batch);
  }
}
