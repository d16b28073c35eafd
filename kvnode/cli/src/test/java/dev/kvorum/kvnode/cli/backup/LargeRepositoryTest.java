package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two weeks with a full backup each day and an increment each minute. */
@Tag("slow")
class LargeRepositoryTest {
  private static final int DAYS = 14;
  private static final int DAY_MINUTES = 1_440;

  private final MemoryTarget target = new MemoryTarget();
  private final BackupRepository repository =
      new BackupRepository("memory", target, Optional.empty());

  @Test
  void theRequestsDoNotGrowWithTheRepositoryAndAChainIsReadSideBySide() throws Exception {
    List<List<Integer>> counts = new ArrayList<>();
    for (int day = DAYS - 1; day >= 0; day--) {
      addDay(day);
      if (day % 8 == 0) {
        counts.add(requests());
      }
    }

    assertEquals(counts.getFirst(), counts.getLast(), "for 6 days and for 14");
    assertTrue(counts.getLast().getFirst() < 60 * 3 + 30, counts::toString);

    var running = new AtomicInteger();
    var alone = new AtomicInteger();
    target.request =
        () -> {
          if (running.incrementAndGet() == 1) {
            alone.incrementAndGet();
          }
          LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
          running.decrementAndGet();
        };
    assertEquals(
        DAY_MINUTES, choice().latest("").requireChainOf("default").checked(FixedCut.SILENT).rows());
    assertTrue(alone.get() < DAY_MINUTES / 4, alone + " requests had none beside them");
  }

  /** To list an hour, to choose by time, and around the writing of an increment. */
  private List<Integer> requests() throws Exception {
    Instant noon = at(DAYS - 1, 720);
    var count = new AtomicInteger();
    target.request = count::incrementAndGet;
    Catalog catalog = choice().catalog();
    List<String> states = new ArrayList<>();
    catalog.forEachWithState(
        catalog
            .between(
                FixedCut.CLUSTER,
                BackupName.moment(noon),
                BackupName.moment(noon.plusSeconds(3_600)))
            .reversed(),
        (_, state) -> states.add(state));
    assertEquals(Collections.nCopies(60, "verified"), states);
    int list = count.getAndSet(0);

    assertEquals(
        noon.minusSeconds(60),
        choice().before(noon.toString(), "", () -> "").chosen().name().time());
    int before = count.getAndSet(0);

    catalog = choice().catalog();
    target.listed.clear();
    IncrementBase base =
        IncrementBase.find(catalog, FixedCut.CLUSTER, List.of(), Optional.empty()).orElseThrow();
    assertEquals(at(DAYS, -1), base.parentOf("default").orElseThrow().name().time());
    assertTrue(
        catalog.fromTheFuture(FixedCut.CLUSTER).isEmpty()
            && catalog.damaged(FixedCut.CLUSTER).isEmpty()
            && !catalog.hasEncrypted(FixedCut.CLUSTER));
    assertEquals(target.listed.stream().distinct().toList(), target.listed, "each is listed once");
    return List.of(list, before, count.get());
  }

  private PointChoice choice() {
    return new PointChoice(
        new Catalog("memory", new TargetIndex(repository), at(DAYS, 0)), Assertions::fail);
  }

  private static Instant at(int day, int minute) {
    return Instant.ofEpochMilli(FixedCut.AT).plus(Duration.ofDays(day).plusMinutes(minute));
  }

  private void addDay(int day) throws IOException {
    BackupName last = BackupName.of(FixedCut.CLUSTER, at(day, 0).toEpochMilli());
    write(last, Manifest.Chain.WHOLE);
    for (int minute = 1; minute < DAY_MINUTES; minute++) {
      var chain = new Manifest.Chain(last.id(), minute, minute, minute - 1);
      last = last.withId(BackupName.of(FixedCut.CLUSTER, at(day, minute).toEpochMilli()).id());
      write(last, chain);
    }
  }

  private void write(BackupName name, Manifest.Chain chain) throws IOException {
    BackupFolder folder = repository.folder(name);
    var rows = List.of(new BackupRow(name.id().getBytes(UTF_8), new byte[0], 7, StoredValue.NEVER));
    var contents =
        new Manifest.Contents(
            FixedCut.of(rows).cut().keyspaces().getFirst(),
            1,
            RowChecksum.of(rows).hex(),
            List.of(folder.write("default/000001.ndjson.gz", PartFormat.pack(rows))),
            chain);
    var manifest =
        new Manifest(
            2,
            name.id(),
            name.isIncrement() ? Manifest.INCREMENT : Manifest.CUT,
            "1",
            name.cluster(),
            name.time().toEpochMilli(),
            0,
            List.of(contents),
            List.of(),
            true,
            Map.of("default", "0"),
            Manifest.Disk.NONE);
    String sha256 = folder.write(BackupFolder.MANIFEST, manifest.encode()).sha256();
    target.put(
        name.path(BackupFolder.VERIFIED),
        "{\"at\":\"%s\",\"manifestSha256\":\"%s\"}".formatted(name.time(), sha256).getBytes(UTF_8));
  }
}
