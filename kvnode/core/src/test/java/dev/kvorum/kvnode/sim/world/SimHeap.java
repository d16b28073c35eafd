package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.shard.machine.register.JournalMemory;

/** The heap of a simulated machine: each start has a new budget. */
public final class SimHeap {
  private long bytes = 1L << 30;
  private HeapBudget budget;

  /** From the next start on. */
  public void resize(long budgetBytes) {
    bytes = budgetBytes;
  }

  HeapBudget start() {
    budget = new HeapBudget(bytes);
    return budget;
  }

  /** Until the next start. */
  public void limitJournals(long chunks) {
    HeapAccount journals = account(HeapShare.JOURNALS);
    journals.add(journals.limitBytes() - chunks * JournalMemory.RESERVED_CHUNK_BYTES);
  }

  /** The budget of the last start. */
  public HeapBudget budget() {
    return budget;
  }

  public HeapAccount account(HeapShare share) {
    return budget.account(share);
  }
}
