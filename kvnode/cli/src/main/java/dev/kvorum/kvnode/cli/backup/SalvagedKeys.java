package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.SalvagedReplica;
import dev.kvorum.kvnode.backup.VersionChoice;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.text.TimeText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The keys of a leaderless keyspace on salvaged disks. No disk is known to have the newest writes
 * of a whole shard, so all disks are read side by side, and {@link VersionChoice} decides on each
 * key.
 */
record SalvagedKeys(List<KeyspaceChain> disks) {

  private interface ChoiceSink {
    void accept(VersionChoice.Choice choice) throws IOException;
  }

  /** Gives the keys that are not deleted, in key order. */
  void read(BackupReader.RowSink sink) throws IOException, DamagedBackupException {
    choose(
        choice -> {
          if (choice.verdict() != VersionChoice.Verdict.DELETED) {
            sink.accept(List.of(choice.newest()));
          }
        });
  }

  /** Reads all files, and names the keys that are kept in doubt. */
  void check(Consumer<String> warn, PrintStream err) throws IOException, DamagedBackupException {
    String name = keyspace().name();
    var progress = new RowProgress(err, name + ": checked");
    var inDoubt = new AtomicLong();
    choose(
        choice -> {
          progress.add(1);
          if (choice.verdict() == VersionChoice.Verdict.IN_DOUBT) {
            inDoubt.incrementAndGet();
            String key = new String(choice.newest().key(), StandardCharsets.UTF_8);
            err.println(
                "keyspace %s: key %s is kept, but may have been deleted"
                    .formatted(name, PrintableText.escaped(key)));
          }
        });
    if (inDoubt.get() > 0) {
      warn.accept(
          "keyspace %s keeps %s that may have been deleted; the output of the restore names the keys"
              .formatted(name, RowProgress.count(inDoubt.get())));
    }
  }

  private void choose(ChoiceSink sink) throws IOException, DamagedBackupException {
    var choice = new VersionChoice(disks.stream().map(disk -> disk.contents().replicas()).toList());
    List<RowCursor> cursors = new ArrayList<>();
    try {
      disks.forEach(
          disk -> cursors.add(new RowCursor(disk.links().getFirst().folder(), disk.contents())));
      for (var rows = takeFirstKey(cursors); !rows.isEmpty(); rows = takeFirstKey(cursors)) {
        sink.accept(choice.of(rows));
      }
    } finally {
      for (RowCursor cursor : cursors) {
        cursor.close();
      }
    }
  }

  /** The rows of the lowest key that is left, by the index of the disk. */
  private static Map<Integer, BackupRow> takeFirstKey(List<RowCursor> cursors)
      throws IOException, DamagedBackupException {
    Map<Integer, BackupRow> rows = new HashMap<>();
    byte[] lowest = {};
    for (int disk = 0; disk < cursors.size(); disk++) {
      Optional<BackupRow> row = cursors.get(disk).peek();
      if (row.isPresent()) {
        int order = rows.isEmpty() ? -1 : Arrays.compareUnsigned(row.get().key(), lowest);
        if (order < 0) {
          rows.clear();
          lowest = row.get().key();
        }
        if (order <= 0) {
          rows.put(disk, row.get());
        }
      }
    }
    rows.keySet().forEach(disk -> cursors.get(disk).advance());
    return rows;
  }

  /** A deletion that a replica has forgotten may have been its newest write. */
  long highestVersion() {
    return replicas()
        .mapToLong(replica -> Math.max(replica.shard().version(), replica.forgotten()))
        .max()
        .orElse(0);
  }

  /** A line for each replica, and then what may be lost. */
  List<String> describe() {
    List<String> lines = new ArrayList<>();
    for (KeyspaceChain disk : disks) {
      disk.contents()
          .replicas()
          .forEach(
              replica ->
                  lines.add(
                      "%s from %s: %s"
                          .formatted(keyspace().name(), disk.manifest().id(), describe(replica))));
    }
    Map<Long, Integer> whole = new TreeMap<>();
    replicas()
        .forEach(
            each ->
                whole.merge(
                    Long.valueOf(each.shard().id()), each.standsForShard() ? 1 : 0, Integer::sum));
    int factor = keyspace().replicationFactor();
    List<String> fewer =
        whole.entrySet().stream()
            .filter(shard -> shard.getValue() < factor)
            .map(shard -> "%d of shard %d".formatted(shard.getValue(), shard.getKey()))
            .toList();
    lines.add(
        "keyspace %s is leaderless: writes and deletions that reached none of these disks are lost, also earlier ones than the times above"
                .formatted(keyspace().name())
            + (fewer.isEmpty()
                ? ""
                : "; of %d replicas the disks have %s"
                    .formatted(factor, String.join(", ", fewer))));
    return lines;
  }

  static String describe(SalvagedReplica replica) {
    long millis = replica.shard().stampMillis();
    return "shard %s, hashes %s, %s%s"
        .formatted(
            replica.shard().id(),
            RestorePlan.describe(replica.shard().range()),
            millis == 0 ? "no write" : "newest write of " + TimeText.date(millis),
            switch (replica.condition()) {
              case COMPLETE -> "";
              case LOG_DAMAGED -> "; the log of its node is damaged";
              case UNSWEPT -> "; it may lack any key, as it was still being filled";
              case DAMAGED -> "; it may lack any key, as it is damaged";
            });
  }

  private Stream<SalvagedReplica> replicas() {
    return disks.stream().flatMap(disk -> disk.contents().replicas().stream());
  }

  private CutKeyspace keyspace() {
    return disks.getFirst().contents().keyspace();
  }
}
