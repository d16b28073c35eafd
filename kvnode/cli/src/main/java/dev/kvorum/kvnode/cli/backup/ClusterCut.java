package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminBodies.CutScope;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.LeaderlessPage;
import dev.kvorum.kvnode.backup.PinnedViews;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.cli.admin.AdminAnswer;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.cli.shell.StopAtSignal;
import dev.kvorum.kvnode.shard.replica.background.BackgroundRate;
import dev.kvorum.kvnode.text.Base64Text;
import dev.kvorum.kvnode.text.ProgressText;
import dev.kvorum.kvnode.watch.WatchCursor;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** A cut that the nodes of a running cluster keep. A thread renews its lease until it is closed. */
final class ClusterCut implements CutSource {

  private static final Duration RENEWAL = PinnedViews.LEASE.dividedBy(6);

  /** By then the cut of a run that was killed has lost its lease. */
  private static final Duration IN_USE_MAX = PinnedViews.LEASE.plus(RENEWAL);

  /** Shards whose sums are computed at a time. */
  private static final int SUMS_MAX = 2;

  private static final Duration IN_USE_PAUSE = Duration.ofSeconds(5);

  private static final long BYTES_PER_SECOND_BESIDE_CLIENTS = 50L << 20;

  private final BackupClient admin;
  private final Cut cut;
  private final boolean isOfAllKeyspaces;
  private final Map<String, LeaderlessPager> pagers = new ConcurrentHashMap<>();
  private final PrintStream err;
  private final Thread renewer;
  private final StopAtSignal atSignal;
  private final BackgroundRate rate;

  /** Empty if the rate holds for an idle cluster too. */
  private final Optional<ClientTraffic> traffic;

  private ClusterCut(
      BackupClient admin, CutScope scope, Optional<Long> bytesPerSecond, PrintStream err)
      throws CallFailedException {
    this(
        admin,
        BackupClient.json(admin.once(AdminRoutes.MAKE_CUT.with(scope)), Cut.class),
        scope.keyspaces().isEmpty(),
        bytesPerSecond,
        err);
  }

  /** Takes over a cut that is made already. */
  ClusterCut(
      BackupClient admin,
      Cut cut,
      boolean isOfAllKeyspaces,
      Optional<Long> bytesPerSecond,
      PrintStream err) {
    this.admin = admin;
    this.cut = cut;
    this.isOfAllKeyspaces = isOfAllKeyspaces;
    rate =
        new BackgroundRate(
            OptionalLong.of(bytesPerSecond.orElse(BYTES_PER_SECOND_BESIDE_CLIENTS)),
            System.nanoTime());
    traffic = bytesPerSecond.isPresent() ? Optional.empty() : Optional.of(new ClientTraffic(admin));
    this.err = err;
    renewer = Thread.ofPlatform().daemon().name("kv-cut-lease").start(this::renewUntilInterrupted);
    atSignal = new StopAtSignal(this::release);
  }

  /**
   * @param keyspaces names or ids; none for all
   * @param bytesPerSecond that pages are read at, at most; by default limited only beside clients
   */
  static ClusterCut make(
      BackupClient admin, List<String> keyspaces, Optional<Long> bytesPerSecond, PrintStream err) {
    long deadline = System.nanoTime() + IN_USE_MAX.toNanos();
    for (int attempt = 1; ; attempt++) {
      try {
        return new ClusterCut(admin, wholeScope(keyspaces), bytesPerSecond, err);
      } catch (CallFailedException failed) {
        if (!failed.is("cut-in-use") || System.nanoTime() - deadline >= 0) {
          throw BackupFailures.of(failed);
        }
      }
      if (attempt == 1) {
        err.println(
            "another backup is running, or was killed: waiting for up to %d s"
                .formatted(IN_USE_MAX.toSeconds()));
      }
      LockSupport.parkNanos(
          ThreadLocalRandom.current().nextLong(IN_USE_PAUSE.toNanos() / 2, IN_USE_PAUSE.toNanos()));
    }
  }

  /** Empty if another cut for the same purpose is being read. */
  static Optional<ClusterCut> makeUnlessInUse(
      BackupClient admin, CutScope scope, Optional<Long> bytesPerSecond, PrintStream err) {
    try {
      return Optional.of(new ClusterCut(admin, scope, bytesPerSecond, err));
    } catch (CallFailedException failed) {
      if (failed.is("cut-in-use")) {
        return Optional.empty();
      }
      throw BackupFailures.of(failed);
    }
  }

  static CutScope wholeScope(List<String> keyspaces) {
    return new CutScope(keyspaces, Optional.of(true), Optional.empty(), Optional.empty());
  }

  static CutScope incrementScope(List<String> keyspaces) {
    return new CutScope(keyspaces, Optional.empty(), Optional.of(true), Optional.empty());
  }

  @Override
  public Cut cut() {
    return cut;
  }

  @Override
  public boolean isOfAllKeyspaces() {
    return isOfAllKeyspaces;
  }

  @Override
  public RowPage page(CutShard shard, int number, int bytesMax) {
    return read(shard, number, "bytes", bytesMax);
  }

  @Override
  public boolean mayHurry() {
    return traffic.filter(ClientTraffic::isIdle).isPresent();
  }

  /** The nodes know how large the shards are. A backup goes on without their answer. */
  @Override
  public Optional<String> progress(String keyspace) {
    try {
      return AdminAnswer.read(admin.once(AdminRoutes.CLUSTER.of()), ClusterInfo.class)
          .value()
          .copies()
          .stream()
          .filter(copy -> copy.kind().equals("backup") && copy.keyspace().equals(keyspace))
          .findFirst()
          .map(
              copy ->
                  ProgressText.of(
                      copy.bytesDone(), copy.bytesLeft(), copy.millisLeft().orElse(0L)));
    } catch (CallFailedException | CommandFailedException failed) {
      return Optional.of("the rest is unknown: " + failed.getMessage());
    }
  }

  /** As {@link #page}, of the keys that have changed after a cursor. */
  RowPage changes(CutShard shard, WatchCursor after, int number, int bytesMax) {
    return get(
        rowsOf(shard, number).withParameter("after", after.text()).withParameter("bytes", bytesMax),
        shard);
  }

  RowPage retryRecords(CutShard shard, int number) {
    return get(rowsOf(shard, number).withParameter("content", "retry-records"), shard);
  }

  /**
   * The number of the changed rows, to which smaller pages may add repeats; empty if the shard's
   * history lacks some. No row leaves its node.
   */
  OptionalLong countChanges(CutShard shard, WatchCursor after) {
    var page = new RowPage(List.of(), RowChecksum.ZERO, true);
    try {
      for (int number = 0; page.more(); number++) {
        page =
            get(
                rowsOf(shard, number)
                    .withParameter("after", after.text())
                    .withParameter("sum-only", true),
                shard);
      }
    } catch (HistoryGoneException gone) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(page.sum().rows());
  }

  /** The sum of all rows of the cut; no row leaves its node. */
  RowChecksum sum(RowProgress progress) throws IOException {
    try (var workers = new Workers("sums", SUMS_MAX)) {
      List<Workers.Task<RowChecksum, RuntimeException>> sums = new ArrayList<>();
      for (CutKeyspace keyspace : cut.keyspaces()) {
        keyspace
            .shards()
            .forEach(shard -> sums.add(workers.start(() -> sum(shard, progress, workers))));
      }
      RowChecksum sum = RowChecksum.ZERO;
      for (var each : sums) {
        sum = sum.plus(each.get());
      }
      return sum;
    }
  }

  private RowChecksum sum(CutShard shard, RowProgress progress, Workers workers) {
    var page = new RowPage(List.of(), RowChecksum.ZERO, true);
    for (int number = 0; page.more() && !workers.isClosed(); number++) {
      long before = page.sum().rows();
      page = read(shard, number, "sum-only", true);
      progress.add(page.sum().rows() - before);
    }
    return page.sum();
  }

  private RowPage read(CutShard shard, int number, String parameter, Object value) {
    Optional<CutKeyspace> keyspace =
        cut.keyspaces().stream()
            .filter(each -> each.isLeaderless() && each.shards().contains(shard))
            .findFirst();
    if (keyspace.isPresent()) {
      return readLeaderless(keyspace.get(), number, parameter, value);
    }
    return get(rowsOf(shard, number).withParameter(parameter, value), shard);
  }

  private AdminRequest<byte[]> rowsOf(CutShard shard, int number) {
    return BackupClient.rowsOf(cut, shard, number);
  }

  private RowPage get(AdminRequest<byte[]> request, CutShard shard) {
    return get(request, "shard " + shard.id(), RowPage::decode);
  }

  private RowPage readLeaderless(CutKeyspace keyspace, int number, String parameter, Object value) {
    if (number == 0) {
      pagers.remove(keyspace.id());
    }

    return pagers
        .computeIfAbsent(keyspace.id(), _ -> new LeaderlessPager())
        .next(
            from ->
                get(
                    AdminRoutes.LEADERLESS_ROWS
                        .of(keyspace.id())
                        .withParameter("from64", Base64Text.of(from))
                        .withParameter(parameter, value),
                    "keyspace " + keyspace.name(),
                    LeaderlessPage::decode));
  }

  /**
   * @param owner of the rows, for messages
   */
  private <T> T get(AdminRequest<byte[]> request, String owner, Function<byte[], T> decode) {
    long begun = System.nanoTime();
    byte[] page;
    try {
      page = admin.repeat(request);
    } catch (CallFailedException failed) {
      if (failed.is("history-gone")) {
        throw new HistoryGoneException();
      }
      throw failed.is("busy")
          ? BackupFailures.failed(
              "the rows of %s are out of reach".formatted(owner),
              BackupFailures.describe(failed)
                  + "\nRun it again: the next cut uses the nodes that are up.")
          : BackupFailures.of(failed);
    }
    traffic.ifPresent(clients -> clients.transferred(page.length));
    if (!mayHurry()) {
      long now = System.nanoTime();
      LockSupport.parkNanos(rate.restNanos(page.length, now - begun, now));
    }
    try {
      return decode.apply(page);
    } catch (IllegalArgumentException e) {
      throw BackupFailures.failed(
          "a node has sent " + e.getMessage(), "Use the kv of the nodes' version.");
    }
  }

  private void renewUntilInterrupted() {
    try {
      while (true) {
        Thread.sleep(RENEWAL);
        tell(AdminRoutes.RENEW_CUT.of(cut.id()), "renewed");
      }
    } catch (InterruptedException closed) {
      // The cut is being released.
    }
  }

  private void release() {
    renewer.interrupt();
    traffic.ifPresent(ClientTraffic::close);
    tell(AdminRoutes.RELEASE_CUT.of(cut.id()), "released");
  }

  /** A failure ends no backup: the next page shows whether the cut is still there. */
  private void tell(AdminRequest<Void> request, String done) {
    try {
      admin.once(request);
    } catch (CallFailedException failed) {
      err.println("the cut was not " + done + ": " + BackupFailures.of(failed).getMessage());
    }
  }

  @Override
  public void close() {
    atSignal.close();
    release();
  }

  /** A view doesn't change, so only the first request for its changes gets this. */
  private static final class HistoryGoneException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }
}
