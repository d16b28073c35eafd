package dev.kvorum.kvnode.cli.standby;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies.CutScope;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ResourceId;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.PageQuery;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.cli.admin.AdminAnswer;
import dev.kvorum.kvnode.cli.backup.BackupClient;
import dev.kvorum.kvnode.cli.backup.BackupFailures;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.control.StandbyRequests;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.status.NameState;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.standby.Site;
import dev.kvorum.kvnode.standby.SiteException;
import dev.kvorum.kvnode.watch.WatchCursor;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A cluster behind its admin ports.
 *
 * @param label says in a failure which cluster has failed. The result is the cause of the {@link
 *     SiteException}
 */
record HttpSite(BackupClient admin, UnaryOperator<CommandFailedException> label) implements Site {
  @Override
  public NameState state(String name) {
    return nameState(repeat(AdminRoutes.NAME_STATE.of(name)));
  }

  @Override
  public NameState commit(String name, CopierCommand command) {
    return nameState(repeat(AdminRoutes.COPIER_COMMAND.with(MetaJson.encode(command), name)));
  }

  private NameState nameState(byte[] answer) {
    return decode(() -> MetaJson.decodeKnownMembers(answer, NameState.class));
  }

  @Override
  public Cut cut(long keyspace) {
    var scope =
        new CutScope(
            List.of(Long.toString(keyspace)),
            Optional.empty(),
            Optional.empty(),
            Optional.of(true));
    return BackupClient.json(once(AdminRoutes.MAKE_CUT.with(scope)), Cut.class);
  }

  @Override
  public RowPage page(Cut cut, CutShard shard, PageQuery query, int number, boolean sumOnly) {
    AdminRequest<byte[]> request =
        BackupClient.rowsOf(cut, shard, number)
            .withParameter(
                "content", query.content().name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .withParameter("sum-only", sumOnly);
    if (!query.after().isEmpty()) {
      request =
          request.withParameter(
              "after",
              new WatchCursor(Long.parseLong(cut.keyspaces().getFirst().id()), query.after())
                  .text());
    }
    byte[] page = repeat(request);
    return decode(() -> RowPage.decode(page));
  }

  @Override
  public void renew(Cut cut) {
    repeat(AdminRoutes.RENEW_CUT.of(cut.id()));
  }

  @Override
  public void release(Cut cut) {
    repeat(AdminRoutes.RELEASE_CUT.of(cut.id()));
  }

  @Override
  public long begin(StandbyRequests.Plan plan) {
    return Long.parseLong(
        AdminAnswer.read(
                once(AdminRoutes.BEGIN_STANDBY.with(MetaJson.encode(plan))), ResourceId.class)
            .value()
            .id());
  }

  @Override
  public void cancel(long standby) {
    repeat(AdminRoutes.CANCEL_RESTORE.of(Long.toString(standby)));
  }

  @Override
  public boolean settle(long standby, long round) {
    byte[] answer =
        repeat(AdminRoutes.SETTLE_ROUND.of(Long.toString(standby)).withParameter("round", round));
    return BackupClient.json(answer, JsonNode.class).path("done").booleanValue();
  }

  @Override
  public void stage(long standby, long round, List<BackupRow> rows) {
    repeat(BackupClient.staging(Long.toString(standby), round, rows));
  }

  @Override
  public void remember(long standby, long round, HashRange source, List<BackupRow> records) {
    repeat(BackupClient.remembering(Long.toString(standby), round, source, records));
  }

  @Override
  public void promote(long standby) {
    repeat(AdminRoutes.PROMOTE_STANDBY.of(Long.toString(standby)).withParameter("switched", true));
  }

  private byte[] repeat(AdminRequest<?> request) {
    try {
      return admin.repeat(request);
    } catch (CallFailedException failed) {
      throw failure(failed);
    }
  }

  private byte[] once(AdminRequest<?> request) {
    try {
      return admin.attempt(request);
    } catch (CallFailedException failed) {
      throw failure(failed);
    }
  }

  private SiteException failure(CallFailedException failed) {
    if (failed.is("history-gone")) {
      return new SiteException.HistoryGone();
    }
    CommandFailedException plain = BackupFailures.of(failed);
    if (failed.is("path-not-found")) {
      plain =
          new CommandFailedException(
              plain.exitCode(),
              plain.getMessage(),
              plain.advice() + "\nA standby needs an admin port, and Kvorum 0.8.0 or later.");
    }
    CommandFailedException labelled = label.apply(plain);
    String detail =
        failed
            .problem()
            .filter(ProblemDetail::isFromNode)
            .map(problem -> ". " + problem.detail())
            .orElse("");
    return new SiteException(labelled.getMessage() + detail, labelled);
  }

  private static <T> T decode(Supplier<T> decoder) {
    try {
      return decoder.get();
    } catch (IllegalArgumentException e) {
      throw new SiteException(
          "a node's answer can't be read, so use the kv of the nodes' version: " + e.getMessage(),
          e);
    }
  }
}
