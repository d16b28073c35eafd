package dev.kvorum.kvnode.sim.checkers;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.shard.machine.RecordSizes;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Checks that each running node has got back all reservations, once its clients have stopped. An
 * amount below zero fails too, because something was then released twice.
 */
public record ReservationChecker(SimContext context, List<SimNode> nodes) {

  /** The shares that hold only work in flight. */
  private static final List<HeapShare> OF_CLIENTS = List.of(HeapShare.REQUESTS, HeapShare.WATCHES);

  /** This ledger counts the records for retries, for as long as the shards keep them. */
  private static final String RECORDS = "record-bytes";

  /** The ledger of records counts in whole minutes, and a node's clock may be slow. */
  private static final long RECORDS_NANOS = RecordSizes.KEPT.plusMinutes(2).toNanos();

  private static final int OVERDRAFT_BYTES =
      new HeapBudget(0).requestOverdraft().availablePermits();

  private static final long TIMEOUT_NANOS = 60 * SECOND;

  /** Lets time pass, and skips some minutes if users have records. So it must end the run. */
  public void check() {
    awaitReturn(ledger -> !ledger.equals(RECORDS));
    if (!held(_ -> true).isEmpty()) {
      context.events().skip(RECORDS_NANOS);
      awaitReturn(_ -> true);
    }
  }

  private void awaitReturn(Predicate<String> ledgers) {
    long deadline = context.now() + TIMEOUT_NANOS;
    for (List<String> held = held(ledgers); !held.isEmpty(); held = held(ledgers)) {
      SimFailure.check(context.now() < deadline, "every reservation is returned", held);
      context.events().runUntil(context.now() + 50 * MILLI);
    }
  }

  private List<String> held(Predicate<String> ledgers) {
    return nodes.stream()
        .filter(node -> node.map().isPresent())
        .flatMap(
            node ->
                held(node.heap.budget(), ledgers).stream()
                    .map(what -> "node " + node.ordinal() + " has " + what))
        .sorted()
        .toList();
  }

  private static List<String> held(HeapBudget heap, Predicate<String> ledgers) {
    List<String> held = new ArrayList<>();
    heap.holdings()
        .forEach(
            (tenant, amounts) ->
                amounts.keySet().stream()
                    .filter(ledgers)
                    .forEach(name -> held.add(amounts.get(name) + " " + name + " of " + tenant)));
    for (HeapShare share : OF_CLIENTS) {
      if (heap.account(share).usedBytes() != 0) {
        held.add(heap.account(share).usedBytes() + " bytes in the share " + share.label());
      }
    }
    int overdrawn = OVERDRAFT_BYTES - heap.requestOverdraft().availablePermits();
    if (overdrawn != 0) {
      held.add(overdrawn + " bytes of the overdraft");
    }
    return held;
  }
}
