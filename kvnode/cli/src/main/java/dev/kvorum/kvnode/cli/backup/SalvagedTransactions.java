package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.SalvageEvidence;
import dev.kvorum.kvnode.backup.SalvageEvidence.PreparedWrite;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.text.PrintableText;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Ends the transactions whose writes are only prepared in the copies that a restore takes. The rows
 * of a salvage have the commits of their own disk, but the decision may be on another one.
 */
final class SalvagedTransactions {

  private final RestorePlan plan;

  /** The writes that only another disk commits, by key. */
  private final Map<byte[], BackupRow> committed = new TreeMap<>(Arrays::compareUnsigned);

  private final List<String> doubts = new ArrayList<>();

  SalvagedTransactions(RestorePlan plan) {
    this.plan = plan;
    for (KeyspaceChain source : plan.needed()) {
      Predicate<BackupRow> isTaken = plan.rowsOf(source);
      SalvageEvidence own = source.contents().evidence();
      own.prepared().stream()
          .filter(write -> isTaken.test(write.row()))
          .forEach(write -> end(write, own));
    }
  }

  /**
   * The copy that is taken of the deciding shard has the last word. If it lacks the decision, it is
   * from before the commit or has forgotten it, and the commit on any other disk counts.
   */
  private void end(PreparedWrite write, SalvageEvidence own) {
    Optional<Boolean> verdict =
        plan.parts().stream()
            .filter(part -> part.shard().range().contains(write.homeHash()))
            .map(part -> part.source().contents().evidence())
            .filter(home -> home.decisions().containsKey(write.attempt()))
            .map(home -> home.commits(write))
            .findFirst();
    boolean isApplied = own.commits(write) || verdict.orElseGet(() -> anyDiskCommits(write));
    BackupRow row = write.row();
    if (isApplied && !own.commits(write)) {
      committed.put(row.key(), row);
    }
    if (!verdict.equals(Optional.of(isApplied))) {
      doubts.add(
          "keyspace %s: key %s %s"
              .formatted(
                  plan.keyspace().name(),
                  PrintableText.escaped(new String(row.key(), StandardCharsets.UTF_8)),
                  isApplied
                      ? "has the write of a transaction whose other writes may be missing"
                      : "keeps its old value, as no disk has the decision of its transaction"));
    }
  }

  private boolean anyDiskCommits(PreparedWrite write) {
    return plan.sources().stream().anyMatch(disk -> disk.contents().evidence().commits(write));
  }

  /** Whether a commit has overwritten or deleted a row of a salvage. */
  boolean replaces(BackupRow row) {
    return committed.containsKey(row.key());
  }

  List<BackupRow> committedRows() {
    return committed.values().stream().filter(row -> !row.isDeletion()).toList();
  }

  /** Names the keys whose transactions may be applied only in part. */
  void report(Consumer<String> warn, PrintStream err) {
    doubts.forEach(err::println);
    if (!doubts.isEmpty()) {
      warn.accept(
          "keyspace %s has %s of open transactions, whose keys are named above; if its shards are of different moments, other transactions may be incomplete too"
              .formatted(plan.keyspace().name(), RowProgress.count(doubts.size())));
    }
  }
}
