package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.route.StepResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The parts of an attempt outside its home, and what their shards have answered. Any thread. */
final class Prepares {

  /** What the attempt does after an answer. */
  enum Next {
    /** Other parts have not answered yet. */
    GO_ON,
    DECIDE,
    /** This is the first part that was not prepared. */
    GIVE_UP,
    /** The attempt has given up before. */
    RELEASE
  }

  private final List<TransactionPart> parts;

  /** By the index of their part. */
  private final Map<Integer, Outcome.Prepared> answers = new TreeMap<>();

  /** The hashes of each part that may have locks, until its finish is sent. */
  private List<List<Integer>> locked = new ArrayList<>();

  private int readBytes;
  private boolean hasFailed;

  Prepares(List<TransactionPart> parts) {
    this.parts = parts;
  }

  int size() {
    return parts.size();
  }

  List<Transaction.Op> operations(int part) {
    return parts.get(part).operations();
  }

  /**
   * A condition that fails is no reason to give up: the transaction may be the repeat of one that
   * has committed (safety rule T5).
   */
  synchronized Next add(int part, StepResult answer) {
    boolean isPrepared = answer.outcome() instanceof Outcome.Prepared;
    if (isPrepared || answer.hadLostCopy()) {
      List<Integer> hashes = new ArrayList<>();
      operations(part).forEach(each -> hashes.add(PartitionKey.hash(each.key())));
      locked.add(hashes);
    }
    if (hasFailed) {
      return Next.RELEASE;
    }
    if (!(answer.outcome() instanceof Outcome.Prepared prepared)) {
      hasFailed = true;
      return Next.GIVE_UP;
    }
    answers.put(part, prepared);
    for (Outcome outcome : prepared.operations()) {
      readBytes += outcome instanceof Outcome.Found found ? found.value().length : 0;
    }
    return answers.size() == parts.size() ? Next.DECIDE : Next.GO_ON;
  }

  synchronized boolean areWanted() {
    return !hasFailed;
  }

  /** The hashes of each part that has answered since the last call, and may have locks. */
  synchronized List<List<Integer>> takeLocked() {
    List<List<Integer>> taken = locked;
    locked = new ArrayList<>();
    return taken;
  }

  /** How many bytes the gets of further parts may return. */
  synchronized int readBytesLeft() {
    return Transaction.VALUE_BYTES_MAX - readBytes;
  }

  synchronized boolean hasTooLargeValues() {
    return answers.values().stream()
        .anyMatch(each -> each.operations().contains(new Outcome.ValuesTooLarge()));
  }

  /** The outcomes of all operations of the transaction; {@link Outcome#NOT_DONE} for the home's. */
  synchronized List<Outcome> outcomes(int count) {
    List<Outcome> all = new ArrayList<>(Collections.nCopies(count, Outcome.NOT_DONE));
    answers.forEach((part, prepared) -> parts.get(part).place(prepared.operations(), all));
    return all;
  }

  synchronized Tickets tickets() {
    SortedMap<Integer, Long> byHash = new TreeMap<>();
    answers.forEach(
        (part, prepared) -> {
          for (Transaction.Op operation : operations(part)) {
            if (operation instanceof Command.Write write) {
              byHash.put(write.hash(), prepared.ticket());
            }
          }
        });
    return new Tickets(byHash);
  }
}
