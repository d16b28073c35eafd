package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.backup.CutReply;
import dev.kvorum.kvnode.backup.LeaderlessPage;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Makes one backup of the leaderless keyspace after the other, each page through any node, and
 * compares it with the writes that majorities had acknowledged before it began (rule L13).
 */
final class LeaderlessBackupClient {

  private final LeaderlessClients all;
  private final SimContext context;
  private final SplittableRandom random;

  LeaderlessBackupClient(LeaderlessClients all, SplittableRandom random) {
    this.all = all;
    this.random = random;
    context = all.context();
  }

  void goOn() {
    context.events().after(random.nextLong(200 * MILLI), this::begin);
  }

  private void begin() {
    Map<String, Long> acknowledged = context.history().registers().acknowledgedByMajority();
    ask(
        LeaderlessBackupClient::cut,
        cut -> {
          long keyspace = Long.parseLong(cut.keyspaces().getFirst().id());
          new Backup(keyspace, acknowledged).read(new byte[0]);
        },
        this::goOn);
  }

  private static Optional<Cut> cut(BackupControl node) {
    try {
      return Optional.of(node.cutWithLeaderless(List.of(LeaderlessClients.NAME)));
    } catch (CutRefusedException notYet) {
      return Optional.empty();
    }
  }

  /** Runs exactly one of the two ends, unless the clients have stopped. */
  private <T> void ask(
      Function<BackupControl, Optional<T>> request, Consumer<T> answered, Runnable failed) {
    if (all.isStopped()) {
      return;
    }
    boolean[] ended = new boolean[1];
    Consumer<Optional<T>> once =
        answer -> {
          if (!ended[0]) {
            ended[0] = true;
            answer.ifPresentOrElse(answered, failed);
          }
        };
    context.events().after(SimClient.TIMEOUT_NANOS, () -> once.accept(Optional.empty()));
    SimNode node = all.nodes().get(random.nextInt(all.nodes().size()));
    if (node.map().isEmpty()) {
      context.events().after(MILLI, () -> once.accept(Optional.empty()));
      return;
    }
    node.serveAdmin(
        core -> {
          Optional<T> answer = request.apply(core.backups());
          node.after(node.shortly(), () -> once.accept(answer));
        });
  }

  /** One backup. A page that fails is read again, as {@code kv} does. */
  private final class Backup {
    private final long keyspace;
    private final Map<String, Long> acknowledged;
    private final int pageBytes = 32 << random.nextInt(8);
    private final TreeMap<String, Long> versions = new TreeMap<>();

    Backup(long keyspace, Map<String, Long> acknowledged) {
      this.keyspace = keyspace;
      this.acknowledged = acknowledged;
    }

    void read(byte[] from) {
      var request = new LeaderlessPage.Request(keyspace, from, pageBytes, false);
      ask(
          node ->
              node.readLeaderless(request) instanceof CutReply.Page(byte[] encoded)
                  ? Optional.of(LeaderlessPage.decode(encoded))
                  : Optional.<LeaderlessPage>empty(),
          this::take,
          () -> read(from));
    }

    private void take(LeaderlessPage page) {
      SimFailure.check(
          page.sum().equals(RowChecksum.of(page.rows())), "a page has its sum", page.sum());
      page.rows().forEach(this::add);
      page.next().ifPresentOrElse(this::read, this::check);
    }

    private void add(BackupRow row) {
      String key = new String(row.key(), StandardCharsets.UTF_8);
      SimFailure.check(
          versions.ceilingKey(key) == null, "a backup has its keys once and in order", key);
      context.history().registers().checkWritten(row.key(), row.value(), row.version());
      versions.put(key, row.version());
    }

    private void check() {
      acknowledged.forEach(
          (key, version) ->
              SimFailure.check(
                  versions.containsKey(key)
                      ? versions.get(key) >= version
                      : context.history().registers().mayBeDeleted(key, version),
                  "a backup has each write that a majority acknowledged before it",
                  key,
                  version,
                  versions.getOrDefault(key, 0L)));
      context.trace().note("leaderless backup", 0, versions.hashCode(), versions::toString);
      context.totals().count("leaderless backups checked");
      goOn();
    }
  }
}
