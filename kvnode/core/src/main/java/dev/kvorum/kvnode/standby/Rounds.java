package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.PageQuery;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import dev.kvorum.kvnode.meta.status.NameState;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;

/** Opens, fills and commits the rounds of one standby. One thread uses it. */
final class Rounds {
  private final Link link;
  private final long id;

  /** The last round that this copier has opened; 0 before the first. */
  private long round;

  /** Whether the shards have settled all before that round, and nothing was staged in it. */
  private boolean isFresh;

  private StandbyCut committed = StandbyCut.NONE;

  /**
   * @param id of the standby
   */
  Rounds(Link link, long id) {
    this.link = link;
    this.id = id;
  }

  long id() {
    return id;
  }

  long round() {
    return round;
  }

  /** Finds the standby in a state, and ends the copier if it has nothing more to do there. */
  Standby standbyIn(NameState state) {
    Standby standby =
        state
            .keyspace(id)
            .map(Keyspace::standby)
            .orElseThrow(() -> CopierException.forGood("standby %d was deleted".formatted(id), ""));
    if (standby.phase() == Standby.Phase.STOPPED) {
      throw CopierException.stopped(id, standby.problem());
    }
    if (standby.takesRounds()
        && round > 0
        && standby.round() > round
        && standby.copier() != link.copier()) {
      throw CopierException.forNow(
          "another copier has taken standby %d over".formatted(id), "A standby needs only one.");
    }
    return standby;
  }

  /**
   * Makes sure that an unused round is open. The first call takes the standby over from any other
   * copier.
   */
  void open() {
    if (!isFresh) {
      NameState state = link.targetState();
      long after = Math.max(round, standbyIn(state).round());
      enter(
          link.commitAtTarget(
              new CopierCommand.OpenRound(id, after, link.copier(), state.nowMillis())),
          after);
      settle(() -> {});
    }
  }

  /**
   * Brings the standby to a new cut of its source, which the caller closes.
   *
   * @param comparedAtMillis as in {@link CopierCommand.CommitRound}
   * @param keepsRows whether the caller will read the cut. Otherwise the source need not keep it
   *     while the standby settles
   */
  SourceCut copy(
      StandbySource identity, Keyspace source, long comparedAtMillis, boolean keepsRows) {
    open();
    SourceCut cut = SourceCut.make(link, identity, source, round, committed);
    try {
      isFresh = false;
      cut.rows().read(this::changesOf, (_, rows) -> link.target().stage(id, round, rows));
      if (!keepsRows) {
        cut.close();
      }
      commit(cut, comparedAtMillis);
      return cut;
    } catch (RuntimeException e) {
      cut.close();
      throw e;
    }
  }

  /** Commits the round of a cut whose rows the standby has, and lets its shards settle them. */
  void commit(SourceCut cut, long comparedAtMillis) {
    long filled = cut.moment().round();
    enter(
        link.commitAtTarget(
            new CopierCommand.CommitRound(id, cut.moment(), link.copier(), comparedAtMillis)),
        filled);
    if (committed.round() != filled) {
      throw new SiteException("round %d was given up".formatted(filled));
    }
    settle(cut.rows()::renewIfDue);
  }

  /** Sends the records of retries of the cut that was committed last (safety rule F9). */
  void sendRetryRecords(SourceCut cut) {
    cut.rows()
        .read(
            _ -> PageQuery.of(PageQuery.Content.RETRY_RECORDS),
            (shard, rows) -> link.target().remember(id, round, shard.range(), rows));
  }

  /** No round is used twice: a late request of its first use would overwrite newer rows. */
  private void enter(NameState state, long after) {
    Standby standby = standbyIn(state);
    if (!standby.takesRounds() || standby.copier() != link.copier() || standby.round() <= after) {
      throw new SiteException("the standby has not opened a round for this copier");
    }
    round = standby.round();
    committed = standby.committed();
  }

  private void settle(Runnable meanwhile) {
    while (!link.target().settle(id, round)) {
      meanwhile.run();
    }
    isFresh = true;
  }

  private PageQuery changesOf(CutShard shard) {
    return new PageQuery(
        hasStepped(shard) ? PageQuery.Content.KEYS_AND_DEADLINES : PageQuery.Content.KEYS,
        committed.shards().stream()
            .map(each -> new WatchPosition(each.range(), each.version(), each.version()))
            .toList());
  }

  /**
   * Whether the dates of a shard's deadlines have changed since the last round, though its keys
   * have not: its cluster's date was corrected, or an outage doesn't count (safety rule F13).
   */
  private boolean hasStepped(CutShard shard) {
    return committed.driftOf(shard.range(), shard.wallAheadMillis()).isEmpty();
  }
}
