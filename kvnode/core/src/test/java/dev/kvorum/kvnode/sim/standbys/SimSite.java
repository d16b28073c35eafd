package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutReply;
import dev.kvorum.kvnode.backup.CutRequest;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.PageQuery;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.KeyspaceRequests;
import dev.kvorum.kvnode.control.StandbyRequests;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.status.NameState;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.sim.clients.CutRows;
import dev.kvorum.kvnode.sim.world.OutsideProcess;
import dev.kvorum.kvnode.standby.Site;
import dev.kvorum.kvnode.standby.SiteException;
import dev.kvorum.kvnode.standby.StandbyStart;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A cluster as one copier reaches it. It stands for the admin API and its client, which repeats
 * most requests.
 */
record SimSite(Side side, OutsideProcess process, CopierRequests requests) implements Site {
  private static final long TIMEOUT_NANOS = 10 * SECOND;
  private static final int ATTEMPTS = 3;

  /** So that a shard's records of retries take several pages. */
  private static final int PAGE_BYTES = 600;

  @Override
  public NameState state(String name) {
    return attempt(
        ATTEMPTS,
        control -> control.state().map(state -> NameState.of(state, name, control.checkedMillis())),
        "the state");
  }

  @Override
  public NameState commit(String name, CopierCommand command) {
    return repeat(
        command.getClass().getSimpleName(),
        control ->
            stateAfter(control.standbys().commit(command))
                .map(state -> NameState.of(state, name, control.checkedMillis())));
  }

  @Override
  public Cut cut(long keyspace) {
    return step(
        1,
        "a cut",
        control -> {
          control.awaitDateCheck();
          long begun = side.context.now();
          Cut cut = control.backups().cutForStandby(Long.toString(keyspace));
          requests.made(cut, new Span(begun, side.context.now()));
          return Optional.of(cut);
        });
  }

  @Override
  public RowPage page(Cut cut, CutShard shard, PageQuery query, int number, boolean sumOnly) {
    var request =
        new CutRequest.ReadPage(
            CutRows.id(cut), Long.parseLong(shard.id()), number, PAGE_BYTES, sumOnly, query);
    CutReply reply =
        repeat(
            "a page",
            control ->
                Optional.of(control.backups().read(Long.parseUnsignedLong(shard.node()), request))
                    .filter(got -> !(got instanceof CutReply.Failed)));
    return switch (reply) {
      case CutReply.Page(byte[] encoded) -> RowPage.decode(encoded);
      case CutReply.HistoryGone _ -> throw new SiteException.HistoryGone();
      default -> throw new SiteException("the cut is gone");
    };
  }

  @Override
  public void renew(Cut cut) {
    tell("a renewal", control -> control.backups().renew(CutRows.id(cut)));
  }

  @Override
  public void release(Cut cut) {
    tell("a release", control -> control.backups().release(CutRows.id(cut)));
  }

  @Override
  public long begin(StandbyRequests.Plan plan) {
    return step(
        1,
        "a new standby",
        control -> {
          KeyspaceRequests.Made made = control.standbys().begin(plan);
          return stateAfter(made.outcome()).map(_ -> made.keyspace());
        });
  }

  @Override
  public void cancel(long standby) {
    change("a cancellation", control -> control.restores().cancel(standby));
  }

  @Override
  public boolean settle(long standby, long round) {
    return change("settling", control -> control.standbys().settle(standby, round))
        instanceof AdminRequestOutcome.Done;
  }

  @Override
  public void stage(long standby, long round, List<BackupRow> rows) {
    change("staging", control -> control.standbys().stage(standby, round, rows));
  }

  @Override
  public void remember(long standby, long round, HashRange source, List<BackupRow> records) {
    change(
        "records of retries",
        control -> control.standbys().remember(standby, round, source, records));
  }

  @Override
  public void promote(long standby) {
    change("the promotion", control -> control.standbys().promote(standby, Standby.Phase.SWITCHED));
  }

  /** Gives a standby in this cluster its first copy, with the requests of a restore. */
  StandbyStart.FirstCopy firstCopyFrom(Site source) {
    return (cut, standby, _) -> {
      for (CutShard shard : cut.keyspaces().getFirst().shards()) {
        source.renew(cut);
        change("a lease", control -> control.restores().renew(standby));
        var page = new RowPage(List.of(), RowChecksum.ZERO, true);
        for (int number = 0; page.more(); number++) {
          page = source.page(cut, shard, PageQuery.ALL_KEYS, number, false);
          load(standby, page.rows());
        }
      }
    };
  }

  private void load(long standby, List<BackupRow> rows) {
    repeat(
        "loading",
        control ->
            control
                .state()
                .filter(state -> KeyspaceValidation.restoring(state, standby).isEmpty())
                .flatMap(state -> state.keyspace(standby))
                .filter(
                    keyspace ->
                        control.backups().load(keyspace, rows, Optional.empty()).isEmpty()));
  }

  private void tell(String what, Consumer<ClusterControl> request) {
    repeat(
        what,
        control -> {
          request.accept(control);
          return Optional.of(true);
        });
  }

  private AdminRequestOutcome change(
      String what, Function<ClusterControl, AdminRequestOutcome> request) {
    return repeat(
        what,
        control ->
            Optional.of(request.apply(control)).filter(outcome -> stateAfter(outcome).isPresent()));
  }

  private static Optional<ClusterState> stateAfter(AdminRequestOutcome outcome) {
    return switch (outcome) {
      case AdminRequestOutcome.Done(ClusterState state) -> Optional.of(state);
      case AdminRequestOutcome.Created(ClusterState state) -> Optional.of(state);
      case AdminRequestOutcome.Accepted(ClusterState state) -> Optional.of(state);
      default -> Optional.empty();
    };
  }

  /**
   * @param request gives nothing if the node refuses it
   */
  private <T> T repeat(String what, Function<ClusterControl, Optional<T>> request) {
    return step(ATTEMPTS, what, request);
  }

  private <T> T step(int attempts, String what, Function<ClusterControl, Optional<T>> request) {
    if (requests.takeStopBefore(what)) {
      process.freeze();
      process.clock().sleepNanos(this, 1);
    }
    side.context.trace().note("copier", 0, what.hashCode(), () -> "asks for " + what);
    requests.sent(
        what,
        () -> {
          var _ = side.sendToAdmin(request);
        });
    T result = attempt(attempts, request, what);
    requests.answered();
    return result;
  }

  private <T> T attempt(int attempts, Function<ClusterControl, Optional<T>> request, String what) {
    for (int i = 0; i < attempts; i++) {
      Optional<T> result =
          process.await(side.sendToAdmin(request), TIMEOUT_NANOS).flatMap(answer -> answer);
      if (result.isPresent()) {
        return result.get();
      }
      process.clock().sleepNanos(this, 200 * MILLI);
    }
    throw new SiteException("the request for " + what + " has failed");
  }
}
