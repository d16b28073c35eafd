package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.entry.LogCommand;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** The history of one group: the leader of each term and the entry at each index of the log. */
public final class GroupHistory {

  /**
   * @param end the outcome at the first replica that reported one; all others' must be the same
   * @param asked whether the outcome was wanted there. If not, the replica doesn't check whether a
   *     put replaces a value, and reports that it does
   */
  private record Committed(
      long term, EntryKind kind, int data, Optional<WriteResult> end, boolean asked) {

    boolean agrees(Committed other) {
      return term == other.term
          && kind == other.kind
          && data == other.data
          && (asked && other.asked
              ? end.equals(other.end)
              : end.map(Committed::unasked).equals(other.end.map(Committed::unasked)));
    }

    private static WriteResult unasked(WriteResult end) {
      return changed(
          end,
          outcome ->
              outcome instanceof Outcome.Created(long version)
                  ? new Outcome.Replaced(version)
                  : outcome);
    }

    /** Values that a transaction has read; only a replica that is asked reads them. */
    private static WriteResult withoutReads(WriteResult end) {
      return changed(
          end,
          outcome ->
              outcome instanceof Outcome.Found || outcome instanceof Outcome.Missing
                  ? Outcome.NOT_DONE
                  : outcome);
    }

    /** An end whose outcomes, those of all operations of a transaction, are replaced. */
    private static WriteResult changed(WriteResult end, UnaryOperator<Outcome> change) {
      return switch (end) {
        case WriteResult.Ended(Outcome.OfTransaction judged) ->
            new WriteResult.Ended(judged.with(judged.operations().stream().map(change).toList()));
        case WriteResult.Ended(Outcome.Prepared(long ticket, List<Outcome> operations)) ->
            new WriteResult.Ended(
                new Outcome.Prepared(ticket, operations.stream().map(change).toList()));
        case WriteResult.Ended(Outcome.Decided(var outcome, var tickets)) ->
            new WriteResult.Ended(
                new Outcome.Decided(
                    outcome.map(
                        judged -> judged.with(judged.operations().stream().map(change).toList())),
                    tickets));
        case WriteResult.Ended(Outcome.GroupWritten(List<Outcome> writes)) ->
            new WriteResult.Ended(new Outcome.GroupWritten(writes.stream().map(change).toList()));
        case WriteResult.Ended(Outcome.OfWrite outcome) ->
            new WriteResult.Ended((Outcome.OfWrite) change.apply(outcome));
        case WriteResult.NotLeader _, WriteResult.KeyNotInShard _ -> end;
      };
    }
  }

  /**
   * The latest lease under which a replica has granted a read.
   *
   * @param trusted whether the replica would still grant a read under it
   */
  private record Granted(long term, BooleanSupplier trusted) {}

  private final long shard;
  private final RunTotals runTotals;
  private final KeyHistory keys;
  private final List<Committed> log = new ArrayList<>();
  private final Set<Long> withoutOutcome = new HashSet<>();
  private final TreeMap<Long, Long> leaderOfTerm = new TreeMap<>();
  private final Map<Long, Granted> leases = new HashMap<>();
  private final Map<Long, Long> excusedTerms = new HashMap<>();
  private boolean mayFork;

  GroupHistory(long shard, RunTotals runTotals, KeyHistory keys) {
    this.shard = shard;
    this.runTotals = runTotals;
    this.keys = keys;
    // A group's log begins after a position without an entry.
    log.add(new Committed(LogPosition.FOUNDING.term(), EntryKind.NOOP, 0, Optional.empty(), false));
  }

  /** How many entries are certainly committed, since a replica has applied them. */
  public long committed() {
    return log.size();
  }

  /** How many terms have had a leader. */
  int leaders() {
    return leaderOfTerm.size();
  }

  /** Stops the checks: an old copy of a disk that nobody could recognize is about to vote. */
  public void allowFork() {
    mayFork = true;
    leaderOfTerm.clear();
  }

  void leads(long replica, RaftStatus status) {
    if (mayFork) {
      leaderOfTerm.put(status.term(), replica);
      return;
    }
    Long other = leaderOfTerm.putIfAbsent(status.term(), replica);
    SimFailure.check(
        other == null || other == replica,
        "a term has one leader",
        shard,
        status.term(),
        other,
        replica);
    if (other == null) {
      runTotals.count("elections");
      // Only for the newest leader: an old one that doesn't know of its successor lacks what was
      // committed later.
      boolean newest = leaderOfTerm.lastKey() == status.term();
      SimFailure.check(
          !newest || status.last() >= committed(),
          "a leader has all that is committed",
          shard,
          status,
          committed());
      if (newest) {
        leases.forEach(
            (holder, lease) ->
                SimFailure.check(
                    holder == replica
                        || lease.term() >= status.term()
                        || !lease.trusted().getAsBoolean(),
                    "nobody is elected while another's lease lasts",
                    shard,
                    status,
                    holder,
                    lease.term()));
      }
    }
  }

  /** A replica has granted a read under its lease, and grants others while it trusts that lease. */
  public void leased(long replica, long term, BooleanSupplier trusted) {
    if (term > excusedTerms.getOrDefault(replica, 0L)) {
      leases.put(replica, new Granted(term, trusted));
    }
  }

  /** A replica whose clock stands still trusts its lease, but can't serve a read meanwhile. */
  public void forgetLease(long replica) {
    leases.remove(replica);
  }

  /** A replica whose clocks have all stood still can't know that its lease of this term is over. */
  public void excuseLease(long replica, long term) {
    forgetLease(replica);
    excusedTerms.put(replica, term);
  }

  void follows(long replica, RaftStatus status) {
    Long leader = leaderOfTerm.get(status.term());
    SimFailure.check(
        mayFork || leader == null || leader == status.leader(),
        "all follow one leader",
        shard,
        replica,
        status,
        leader);
  }

  /** Whether a replica leads in the newest term that has a leader. */
  public boolean leadsNow(long replica) {
    return !leaderOfTerm.isEmpty() && leaderOfTerm.lastEntry().getValue() == replica;
  }

  void appliedWithoutOutcome(long replica, Entry step) {
    if (step.index() > log.size()) {
      applied(replica, step, null, false);
      withoutOutcome.add(step.index());
    }
  }

  void applied(long replica, Entry entry, WriteResult end, boolean asked) {
    if (mayFork) {
      return;
    }
    var seen =
        new Committed(
            entry.term(),
            entry.kind(),
            Arrays.hashCode(entry.data()),
            Optional.ofNullable(end).map(Committed::withoutReads),
            asked);
    if (entry.index() <= log.size()) {
      Committed first = log.get((int) entry.index() - 1);
      if (withoutOutcome.remove(entry.index())) {
        first = new Committed(first.term(), first.kind(), first.data(), seen.end(), asked);
        log.set((int) entry.index() - 1, first);
      }
      SimFailure.check(
          first.agrees(seen),
          "replicas apply the same to the same end",
          shard,
          replica,
          entry.index(),
          first,
          seen);
      if (asked) {
        log.set((int) entry.index() - 1, seen);
      }
      return;
    }
    SimFailure.check(
        entry.index() == log.size() + 1,
        "entries are applied without gaps",
        shard,
        replica,
        entry.index());
    boolean termFalls = !log.isEmpty() && log.getLast().term() > entry.term();
    SimFailure.check(!termFalls, "terms don't fall in a log", shard, entry.index());
    log.add(seen);
    runTotals.count("entries committed");
    if (end instanceof WriteResult.Ended(Outcome.KeysDeleted deleted)) {
      keys.deletedInShard((DeleteKeys) LogCommand.of(entry), deleted);
    }
    if (end instanceof WriteResult.Ended(Outcome.OfWrite outcome)
        && entry.kind() == EntryKind.COMMAND
        && shard > 0
        && CommandCodec.isProposal(entry.data())) {
      if (StepCodec.isStep(entry.data())) {
        keys.transactions().applied(shard, StepCodec.decode(entry.data()), outcome);
      } else {
        keys.changed(CommandCodec.decode(entry.data()), outcome);
      }
    }
  }
}
