package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.backup.CopyChoice;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.RecoveryPlan;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.backup.SalvageEvidence;
import dev.kvorum.kvnode.backup.SalvageEvidence.PreparedWrite;
import dev.kvorum.kvnode.backup.ShardCopy;
import dev.kvorum.kvnode.backup.ShardCopy.CommittedVersion;
import dev.kvorum.kvnode.backup.ShardViewPager;
import dev.kvorum.kvnode.backup.SurvivorChoice;
import dev.kvorum.kvnode.backup.SurvivorReport;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.node.OfflineReplicas.Replayed;
import dev.kvorum.kvnode.node.ReplayedShard.Moment;
import dev.kvorum.kvnode.shard.machine.PartitionLocks;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StandbyRounds;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.replica.LogEnd;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The newest copy of each hash of a Raft keyspace on one salvaged disk. */
final class SalvagedShards implements AutoCloseable {

  private record Copy(ShardCopy facts, Moment moment) {}

  private record Chosen(
      ShardCopy facts, ShardView view, ShardView.Selection selection, ShardViewPager pager) {}

  private final List<ShardView> ownViews = new ArrayList<>();

  /** Stands in for the version of a standby's shard, which doesn't count those of its rows. */
  private final long versionOfSource;

  /** In the order of their hashes. */
  private final Map<CutShard, Chosen> chosen = new LinkedHashMap<>();

  private final Map<AttemptId, Tickets> decisions = new HashMap<>();
  private final List<PreparedWrite> prepared = new ArrayList<>();

  /**
   * @param stoppedMillis when the node last wrote to its log
   */
  SalvagedShards(Keyspace keyspace, OfflineReplicas disk, long stoppedMillis) {
    versionOfSource = keyspace.versionOfSourceAt(System.currentTimeMillis());
    List<Copy> copies = copiesOf(keyspace, disk.replicasOf(keyspace));
    for (CopyChoice.Piece<Copy> piece : new CopyChoice<>(Copy::facts).pieces(copies)) {
      ShardCopy facts = piece.copy().facts().within(piece.range());
      Moment moment = piece.copy().moment();
      ShardView view = moment.view();
      var selection =
          new ShardView.Selection(piece.range(), dateAheadMillis(moment, stoppedMillis));
      long writtenMillis =
          view.state().settings().loading()
              ? keyspace.standby().committed().atMillis()
              : view.counters().stampMillis();
      chosen.put(
          CutShard.of(facts, disk.node(), writtenMillis),
          new Chosen(facts, view, selection, new ShardViewPager(view, selection)));
      decisions.putAll(view.decisions());
    }
    for (Chosen each : chosen.values()) {
      each.view().setCommits(decisions);
      for (ShardView.PreparedRow write : each.view().preparedRows(each.selection())) {
        PartitionLocks lock = write.lock();
        prepared.add(PreparedWrite.of(lock.attempt(), lock.hash(), lock.ticket(), write.row()));
      }
    }
  }

  private List<Copy> copiesOf(Keyspace keyspace, List<Replayed> all) {
    List<Replayed> usable = all.stream().filter(each -> hasAllKeys(each, keyspace)).toList();
    List<RecoveryPlan.Candidate> survivors =
        usable.stream().flatMap(each -> asSurvivor(each).stream()).toList();
    List<Copy> copies = new ArrayList<>();
    for (Replayed replica : usable) {
      if (!isMadeByReplay(replica, all)) {
        if (StandbyRounds.hasFirstCopy(replica.shard().engine())) {
          replica.shard().settle(keyspace.standby().committed().round());
        }
        Moment end = replica.shard().now().orElseThrow();
        ownViews.add(end.view());
        ShardCopy facts =
            asSurvivor(replica)
                .map(survivor -> SurvivorChoice.copyOf(survivor, survivors))
                .orElseGet(() -> factsOf(replica, end, end.view().state().range()));
        copies.add(new Copy(facts, end));
      }
      for (ReplayedShard.Split split : replica.shard().splits()) {
        if (!split.before().view().state().settings().loading()) {
          HashRange range = split.child().range();
          copies.add(new Copy(factsOf(replica, split.before(), range), split.before()));
        }
      }
    }
    return copies;
  }

  /**
   * False while a restore or a survivor fills the shard, or while it still awaits its first rows.
   */
  private static boolean hasAllKeys(Replayed replica, Keyspace keyspace) {
    ReplayedShard shard = replica.shard();
    boolean mayAwaitKeys = !shard.wasWritten() && keyspace.settings().versionsAbove() > 0;
    return StandbyRounds.hasFirstCopy(shard.engine())
        || shard
            .shardState()
            .filter(state -> !state.settings().loading())
            .filter(state -> !mayAwaitKeys || !isAsFounded(state))
            .isPresent();
  }

  private static boolean isAsFounded(ShardState state) {
    return state.epoch() == ShardDescriptor.FIRST_EPOCH
        && state.settings().equals(ShardSettings.INITIAL);
  }

  /** The split that has made such a child may be uncommitted, so the parent stands for it. */
  private static boolean isMadeByReplay(Replayed replica, List<Replayed> all) {
    long shard = replica.shard().shardState().orElseThrow().shard();
    return !replica.hadLog()
        && all.stream()
            .flatMap(each -> each.shard().splits().stream())
            .anyMatch(split -> split.child().id() == shard);
  }

  private ShardCopy factsOf(Replayed replica, Moment moment, HashRange range) {
    long version =
        moment.view().state().settings().loading()
            ? versionOfSource
            : moment.view().counters().version();
    return new ShardCopy(
        moment.view().state().shard(),
        range,
        replica.log(),
        version,
        replica.survivor().isPresent()
            ? CommittedVersion.atMost(version)
            : CommittedVersion.exactly(moment.committedVersion()));
  }

  private static Optional<RecoveryPlan.Candidate> asSurvivor(Replayed replica) {
    ShardState state = replica.shard().shardState().orElseThrow();
    var report =
        new SurvivorReport(
            SurvivorReport.Condition.COMPLETE,
            new LogEnd(replica.log().end(), 0),
            Optional.of(state.range()),
            state.frozen().isPresent(),
            replica.shard().version(),
            0);
    return replica.survivor().map(survivor -> new RecoveryPlan.Candidate(survivor, report));
  }

  /**
   * The time of a shard may be years from the date (safety rule B8). If the shard has logged no
   * date, a key keeps at least the rest of its life from when the node has stopped.
   */
  private static long dateAheadMillis(Moment moment, long stoppedMillis) {
    long stampMillis = moment.view().counters().stampMillis();
    return moment.dateAheadMillis().orElse(Math.max(0, stoppedMillis - stampMillis));
  }

  List<CutShard> shards() {
    return List.copyOf(chosen.keySet());
  }

  SalvageEvidence evidence() {
    Map<String, List<String>> byName = new TreeMap<>();
    decisions.forEach(
        (attempt, tickets) ->
            byName.put(SalvageEvidence.nameOf(attempt), SalvageEvidence.locksOf(tickets)));
    return new SalvageEvidence(
        chosen.values().stream().map(Chosen::facts).toList(), prepared, byName);
  }

  /** The keys with a prepared write whose transaction no shard on this disk has decided. */
  List<byte[]> undecidedKeys() {
    Map<String, List<String>> decided = evidence().decisions();
    return prepared.stream()
        .filter(write -> !decided.containsKey(write.attempt()))
        .map(write -> write.row().key())
        .toList();
  }

  /** Empty for a shard of another keyspace. Thread-safe. */
  Optional<RowPage> page(CutShard shard, int number, int bytesMax) {
    Chosen found = chosen.get(shard);
    if (found == null) {
      return Optional.empty();
    }
    synchronized (found.view()) { // several ranges may come from one view
      return Optional.of(found.pager().read(number, bytesMax).orElseThrow());
    }
  }

  @Override
  public void close() {
    ownViews.forEach(ShardView::close);
  }
}
