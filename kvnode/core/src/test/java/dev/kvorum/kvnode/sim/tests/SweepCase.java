package dev.kvorum.kvnode.sim.tests;

import dev.kvorum.kvnode.engine.EngineKind;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run of {@link FaultSweepTest}: an operation, and the faults that strike at its steps. */
record SweepCase(Setting setting, List<Strike> strikes) {

  record Setting(SweptOperation operation, EngineKind engine, Lag lag) {
    @Override
    public String toString() {
      return operation + "-" + engine + "-" + lag;
    }
  }

  /** Whether a node is down for a while, and comes back so far behind that it needs a snapshot. */
  enum Lag {
    NONE,
    /** It has missed the beginning, and then catches up while the others still copy keys. */
    MISSES_BEGINNING,
    /** It goes down while it copies keys, and is slower than the others when it is back. */
    FALLS_BEHIND
  }

  /**
   * @param step the number of a step in the run without faults
   */
  record Strike(int step, Fault fault, Scope scope, Pace pace) {
    @Override
    public String toString() {
      return step + "-" + fault + "-" + scope + "-" + pace;
    }
  }

  /** Each fault passes after a moment. */
  enum Fault {
    /** Strikes the shard that gives keys away: the parent, the donor or the survivor. */
    READ_ERROR_IN_SOURCE,
    /** Strikes the shard that takes keys over: the child, the receiver or the successor. */
    READ_ERROR_IN_TARGET,
    /** Stops the writes of the node's whole store, as an error in RocksDB does. */
    WRITE_ERROR,
    KILL,
    POWER_CUT,
    /** Strikes the log, snapshots, and engines that are opened. */
    FULL_DISK
  }

  enum Scope {
    /** The node that has taken the step. */
    ONE_NODE,
    /** All nodes but one: the node that lags, or else one that has not taken the step. */
    MAJORITY,
    ALL_NODES
  }

  /** What is slow on a node after an error of its engines. */
  enum Pace {
    /** The repair waits, while snapshots and the copies and deletions of keys run at full speed. */
    SLOW_REPAIR,
    /** These stay slow, so that the repair overtakes them. */
    SLOW_COPIES
  }

  /** Reads what {@link #toString} has written. */
  static SweepCase parse(String name) {
    List<String[]> parts = Stream.of(name.split("/")).map(part -> part.split("-")).toList();
    String[] first = parts.getFirst();
    return new SweepCase(
        new Setting(
            SweptOperation.valueOf(first[0]), EngineKind.valueOf(first[1]), Lag.valueOf(first[2])),
        parts.stream()
            .skip(1)
            .map(
                words ->
                    new Strike(
                        Integer.parseInt(words[0]),
                        Fault.valueOf(words[1]),
                        Scope.valueOf(words[2]),
                        Pace.valueOf(words[3])))
            .toList());
  }

  /** For example {@code SPLIT-ROCKSDB-NONE/17-KILL-MAJORITY-SLOW_REPAIR}. */
  @Override
  public String toString() {
    return setting + strikes.stream().map(each -> "/" + each).collect(Collectors.joining());
  }
}
