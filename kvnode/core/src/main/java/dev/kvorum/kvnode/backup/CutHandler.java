package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.DecisionTable;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.replica.HoldResult;
import dev.kvorum.kvnode.shard.replica.PendingRead;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReadResult;
import dev.kvorum.kvnode.shard.replica.WriteHold;
import dev.kvorum.kvnode.shard.replica.WriteHold.Purpose;
import dev.kvorum.kvnode.shard.route.ReadHost;
import dev.kvorum.kvnode.shard.route.ReplyCodec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers {@link CutRequest}s from the replicas of this node. */
public final class CutHandler implements RequestHandler {

  private static final System.Logger LOG = System.getLogger(CutHandler.class.getName());
  private static final long READ_WAIT_NANOS = Duration.ofSeconds(5).toNanos();
  private static final CutReply DONE = new CutReply.Done();

  private final ReadHost host;
  private final PinnedViews views;
  private final PageReads pageReads;
  private final SurvivorReader survivors;
  private final FillObstacles obstacles;

  public CutHandler(
      ReadHost host,
      PinnedViews views,
      HeapBudget heap,
      SurvivorReader survivors,
      FillObstacles obstacles) {
    this.survivors = survivors;
    this.obstacles = obstacles;
    this.host = host;
    this.views = views;

    pageReads = new PageReads(heap);
  }

  @Override
  public void handle(long node, byte[] payload, Reply reply) {
    answer(node, CutRequest.decode(payload), answer -> reply.send(answer.encode()));
  }

  /** Never blocks. A replica that ends meanwhile gives no answer. */
  void answer(long node, CutRequest request, Consumer<CutReply> reply) {
    switch (request) {
      case CutRequest.FindLeader find ->
          asLeader(find.shard(), reply, leader -> find(node, leader, find.purpose(), reply));
      case CutRequest.Hold hold ->
          asLeader(hold.shard(), reply, leader -> hold(node, leader, hold, reply));
      case CutRequest.Confirm confirm -> confirm(confirm, reply);
      case CutRequest.ReadPage page ->
          host.threads()
              .execute(() -> pageReads.read(page.bytesMax(), bytes -> read(page, bytes), reply));
      case CutRequest.Scan scan ->
          host.threads()
              .execute(
                  () ->
                      pageReads.read(scan.request().bytesMax(), bytes -> scan(scan, bytes), reply));
      case CutRequest.GetDecisions(long cut, long shard, List<AttemptId> attempts) ->
          reply.accept(
              inView(cut, shard, view -> new CutReply.Decisions(view.decisionsOf(attempts))));
      case CutRequest.SetCommits(long cut, long shard, CutReply.Decisions commits) ->
          reply.accept(inView(cut, shard, view -> setCommits(view, commits)));
      case CutRequest.ReadLocks read ->
          asLeader(read.shard(), reply, leader -> prove(leader, () -> locks(leader, read), reply));
      case CutRequest.ForRecovery(RecoveryRequest inner) -> answer(inner, reply);
      case CutRequest.Renew(long cut) -> {
        views.renew(cut);
        reply.accept(DONE);
      }
      case CutRequest.Release(long cut) -> {
        release(cut);
        reply.accept(DONE);
      }
    }
  }

  private void answer(RecoveryRequest request, Consumer<CutReply> reply) {
    switch (request) {
      case RecoveryRequest.Describe(long replica) ->
          survivors.describe(replica, report -> reply.accept(new CutReply.Page(report.encode())));
      case RecoveryRequest.ReadPage page ->
          host.threads()
              .execute(() -> pageReads.read(RowPage.BYTES_MAX, bytes -> read(page, bytes), reply));
      case RecoveryRequest.ReadLocks read ->
          reply.accept(survivors.read(read.source(), machine -> locks(machine, read)));
      case RecoveryRequest.AskSurvivor ask ->
          reply.accept(survivors.read(ask.source(), machine -> decisions(machine, ask.attempts())));
      case RecoveryRequest.AskLeader(long shard, List<AttemptId> attempts) ->
          asLeader(
              shard,
              reply,
              leader -> prove(leader, () -> decisions(leader.machine(), attempts), reply));
      case RecoveryRequest.GetProgress(long shard) ->
          reply.accept(new CutReply.Page(obstacles.report(host.local(), shard).encode()));
    }
  }

  private static CutReply decisions(StateMachine machine, List<AttemptId> attempts) {
    DecisionTable table = machine.keyValues().orElseThrow().transactions().decisions();
    return new CutReply.Decisions(DecisionTable.ticketsOf(table.decisions(), attempts));
  }

  private static CutReply locks(KeyValueMachine survivor, RecoveryRequest.ReadLocks read) {
    return new CutReply.Page(
        LockPage.read(survivor, read.range(), List.of(HashRange.ALL), read.cursor()).encode());
  }

  private CutReply read(RecoveryRequest.ReadPage page, int bytesMax) {
    return readEngine(page.source().shard(), () -> survivors.page(page, bytesMax));
  }

  private void asLeader(long shard, Consumer<CutReply> reply, Consumer<RaftReplica> action) {
    Optional<RaftReplica> replica = host.local().replicaOfShard(shard);
    if (replica.isPresent() && replica.get().leads()) {
      action.accept(replica.get());
    } else {
      reply.accept(
          new CutReply.NotLeader(
              replica
                  .map(follower -> host.map().nodeOf(follower.leader()))
                  .orElse(OptionalLong.empty())));
    }
  }

  private CutReply inView(long cut, long shard, Function<ShardViewPager, CutReply> action) {
    return views.find(cut, shard).map(action).orElseGet(CutReply.Gone::new);
  }

  private static CutReply setCommits(ShardViewPager view, CutReply.Decisions commits) {
    view.setCommits(commits.tickets());
    return DONE;
  }

  /** A snapshot is refused before any shard holds its writes for it (safety rule B14). */
  private void find(long node, RaftReplica leader, Purpose purpose, Consumer<CutReply> reply) {
    if (purpose == Purpose.SNAPSHOT
        && (leader.refusesSnapshots() || !views.hasRoomForSnapshot(node, leader.shard()))) {
      reply.accept(new CutReply.InUse());
    } else {
      prove(leader, () -> DONE, reply);
    }
  }

  private static CutReply locks(RaftReplica leader, CutRequest.ReadLocks read) {
    return LockPage.read(leader.machine(), read.homes(), read.cursor())
        .<CutReply>map(page -> new CutReply.Page(page.encode()))
        .orElseGet(() -> new CutReply.Failed("it was just split"));
  }

  private void prove(RaftReplica leader, Supplier<CutReply> proven, Consumer<CutReply> reply) {
    var unproven = new CutReply.NotLeader(OptionalLong.empty());
    var round =
        new PendingRead(
            PendingRead.Proof.ROUND,
            host.clock().nanos() + WriteHold.NANOS_MAX,
            end -> reply.accept(end instanceof ReadResult.Granted ? proven.get() : unproven));
    if (!leader.offer(round)) {
      reply.accept(unproven);
    }
  }

  private void hold(long node, RaftReplica leader, CutRequest.Hold hold, Consumer<CutReply> reply) {
    if (!views.hasRoom(node, hold)) {
      reply.accept(new CutReply.InUse());
      return;
    }
    leader.holdWrites(
        hold.cut(),
        hold.purpose(),
        result ->
            reply.accept(
                switch (result) {
                  case HoldResult.Held held -> keep(node, held, hold);
                  case HoldResult.Busy _ ->
                      hold.purpose() == Purpose.SNAPSHOT
                          ? new CutReply.InUse()
                          : new CutReply.Failed("its leader holds writes for another cut");
                  case HoldResult.Refused(String why) -> new CutReply.Failed(why);
                }));
  }

  private CutReply keep(long node, HoldResult.Held held, CutRequest.Hold hold) {
    ShardView view = held.view();
    ShardState state = view.state();
    if (state.settings().closed()) {
      view.close();
      return new CutReply.Failed("its keyspace is being dropped or replaced");
    }
    var selection = new ShardView.Selection(state.range(), hold.atMillis() - held.stampMillis());
    CutShard shard = CutShard.of(view, host.self(), new LogPosition(view.index(), held.term()));
    if (state.settings().keeps(HistoryKeeps.RENEWALS)) {
      shard = shard.withWallAhead(selection.wallAheadMillis());
    }
    return views.add(node, hold, new ShardViewPager(view, selection))
        ? new CutReply.Held(shard, state.frozen().isPresent(), view.openAttempts())
        : new CutReply.InUse();
  }

  private void confirm(CutRequest.Confirm confirm, Consumer<CutReply> reply) {
    var broken = new CutReply.Failed("its leader has changed, or the hold has taken too long");
    Optional<RaftReplica> replica = host.local().replicaOfShard(confirm.shard());
    if (replica.isEmpty()) {
      reply.accept(broken);
      return;
    }
    views.renew(confirm.cut());
    replica
        .get()
        .confirmHold(
            confirm.cut(),
            confirm.term(),
            held ->
                reply.accept(held.isPresent() ? new CutReply.Confirmed(held.getAsLong()) : broken));
  }

  private void release(long cut) {
    views.release(cut);
    host.local().replicas().stream()
        .filter(RaftReplica::leads)
        .forEach(leader -> leader.releaseHold(cut));
  }

  private CutReply read(CutRequest.ReadPage request, int bytesMax) {
    return read(request.cut(), request.shard(), pages -> pages.read(request, bytesMax));
  }

  private CutReply scan(CutRequest.Scan scan, int bytesMax) {
    ScanRequest request = scan.request().with(scan.request().rowsMax(), bytesMax);
    return read(
        scan.cut(),
        scan.shard(),
        pages ->
            pages
                .scan(request)
                .<CutReply>map(page -> new CutReply.Page(ReplyCodec.encode(page)))
                .orElseGet(CutReply.Gone::new));
  }

  private CutReply read(long cut, long shard, Function<ShardViewPager, CutReply> read) {
    views.renew(cut);
    return readEngine(shard, () -> inView(cut, shard, read));
  }

  private CutReply readEngine(long shard, Supplier<CutReply> read) {
    try {
      return host.readLimit()
          .read(read, READ_WAIT_NANOS)
          .orElseGet(() -> new CutReply.Failed("the disk of its node is busy"));
    } catch (EngineException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "shard " + shard + ": a backup or recovery can't read it",
          e);
      return new CutReply.Failed("its engine can't be read; the log of its node says why");
    }
  }
}
