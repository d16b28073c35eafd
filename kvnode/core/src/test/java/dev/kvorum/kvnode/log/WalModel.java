package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.LogPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** The reference model of {@link Wal}: the expected content as simple maps. */
final class WalModel {
  /** No test that uses the model deletes a higher id. */
  private static final long REPLICA_MAX = 256;

  /** The change of one record. */
  sealed interface Step {
    record NewBase(long replica, LogBase base) implements Step {}

    record Vote(long replica, HardState state) implements Step {}

    record Append(long replica, List<Entry> entries) implements Step {}

    record Bury(long replica) implements Step {}

    record BuryRange(RangeTombstone range) implements Step {}
  }

  private static final class Log {
    private LogBase logBase;
    private HardState hardState = HardState.INITIAL;
    private final TreeMap<Long, Entry> entries = new TreeMap<>();
  }

  private final Map<Long, Log> logs = new TreeMap<>();
  private final Set<Long> buried = new TreeSet<>();

  static List<Step> steps(WalAppend append) {
    var steps = new ArrayList<Step>();
    append.base().ifPresent(logBase -> steps.add(new Step.NewBase(append.replica(), logBase)));
    append.hardState().ifPresent(state -> steps.add(new Step.Vote(append.replica(), state)));
    if (!append.entries().isEmpty()) {
      steps.add(new Step.Append(append.replica(), append.entries()));
    }
    return steps;
  }

  void apply(Step step) {
    switch (step) {
      case Step.NewBase(long replica, LogBase logBase) -> rebase(log(replica), logBase);
      case Step.Vote(long replica, HardState state) -> log(replica).hardState = state;
      case Step.Append(long replica, List<Entry> entries) -> append(log(replica), entries);
      case Step.BuryRange(RangeTombstone range) ->
          LongStream.range(1, range.end()).filter(range::covers).forEach(buried::add);
      case Step.Bury(long replica) -> {
        logs.remove(replica);
        buried.add(replica);
      }
    }
  }

  Set<Long> replicas() {
    return logs.keySet();
  }

  boolean isBuried(long replica) {
    return buried.contains(replica);
  }

  LogPosition base(long replica) {
    return log(replica).logBase.position();
  }

  HardState hardState(long replica) {
    return log(replica).hardState;
  }

  long lastIndex(long replica) {
    Log log = log(replica);
    return log.entries.isEmpty() ? log.logBase.position().index() : log.entries.lastKey();
  }

  long termAt(long replica, long index) {
    Log log = log(replica);
    return index == log.logBase.position().index()
        ? log.logBase.position().term()
        : log.entries.get(index).term();
  }

  /** The whole content, in a form that can be compared and printed. */
  Map<String, String> view() {
    var view = new HashMap<String, String>();
    view.put("buried", buried.toString());
    logs.forEach(
        (replica, log) ->
            view.put("replica " + replica, show(log.logBase, log.hardState, log.entries.values())));
    return view;
  }

  /** The content of a real log in the same form, from its recovered state and its entries. */
  static Map<String, String> view(Wal wal) {
    var view = new HashMap<String, String>();
    view.put("buried", buried(wal).toString());
    for (RecoveredReplica replica : wal.recovered()) {
      long first = replica.base().position().index() + 1;
      List<Entry> entries = wal.read(replica.replica(), first, Long.MAX_VALUE);
      view.put("replica " + replica.replica(), show(replica.base(), replica.hardState(), entries));
    }
    return view;
  }

  static List<Long> buried(Wal wal) {
    return LongStream.rangeClosed(1, REPLICA_MAX).filter(wal::hasTombstone).boxed().toList();
  }

  private static String show(LogBase logBase, HardState state, Iterable<Entry> entries) {
    var text = new StringBuilder().append(logBase).append(' ').append(state);
    for (Entry entry : entries) {
      text.append("\n  ").append(entry.index()).append('/').append(entry.term());
      text.append(' ').append(entry.kind()).append(' ').append(Arrays.hashCode(entry.data()));
    }
    return text.toString();
  }

  private Log log(long replica) {
    return logs.computeIfAbsent(replica, _ -> new Log());
  }

  private static void rebase(Log log, LogBase logBase) {
    long index = logBase.position().index();
    boolean same =
        log.entries.containsKey(index)
            ? log.entries.get(index).term() == logBase.position().term()
            : log.logBase != null && log.logBase.position().equals(logBase.position());
    if (same) {
      log.entries.headMap(index, true).clear();
    } else {
      log.entries.clear();
    }
    log.logBase = logBase;
  }

  private static void append(Log log, List<Entry> entries) {
    log.entries.tailMap(entries.getFirst().index(), true).clear();
    entries.forEach(entry -> log.entries.put(entry.index(), entry));
  }
}
