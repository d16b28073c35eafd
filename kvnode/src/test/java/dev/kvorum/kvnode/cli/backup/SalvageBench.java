package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.Main;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.sim.tests.SalvageHistory.Disk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs {@code kv backup salvage} on the disks of a simulated cluster, and reads the results. */
final class SalvageBench {

  /** A salvage mostly waits. */
  private static final int SALVAGES_AT_ONCE = 4;

  /**
   * What {@code kv backup restore --all --incomplete} would load.
   *
   * @param values by keyspace and key
   */
  record Restored(
      List<RestorePlan> plans,
      Map<String, Map<String, String>> values,
      List<String> warnings,
      String said) {}

  private final Path folder;
  private final Map<String, String> idsByDisk = new ConcurrentHashMap<>();

  private final BackupRepository repository;

  /** Keeps the manifests that it has read. */
  private Catalog catalog;

  SalvageBench(Path folder, List<Disk> disks) throws Exception {
    this.folder = folder;
    List<Callable<String>> salvages =
        disks.stream().<Callable<String>>map(disk -> () -> salvage(disk)).toList();
    try (ExecutorService threads = Executors.newFixedThreadPool(SALVAGES_AT_ONCE)) {
      for (Future<String> each : threads.invokeAll(salvages)) {
        each.get();
      }
    }
    repository = new BackupRepository("target", new FolderTarget(target()), BackupKey.of(Map.of()));
    catalog = repository.catalog();
  }

  /** Removes from the manifests what 0.7.0 didn't record. */
  void forgetEvidence() throws IOException {
    for (String id : idsByDisk.values()) {
      RestorePoint point = catalog.withId(id).orElseThrow();
      var json = (ObjectNode) Manifest.JSON.readTree(point.manifest().encode());
      json.remove("disk");
      json.path("keyspaces").forEach(contents -> ((ObjectNode) contents).remove("evidence"));
      byte[] manifest = Manifest.JSON.writeValueAsBytes(json);
      point
          .folder()
          .markVerified(point.folder().write(BackupFolder.MANIFEST, manifest).sha256(), "0.7.0");
    }
    catalog = repository.catalog();
  }

  private String salvage(Disk disk) throws IOException {
    Path data = folder.resolve(disk.name());
    disk.image().writeTo(data);
    Typed kv = new Typed().program(Main.program());
    String scratch = "--scratch=" + folder.resolve("scratch");
    assertEquals(
        0,
        kv.run("backup", "salvage", "--data=" + data, scratch, "--to=" + target(), "--json"),
        () -> disk + ": " + kv.err());
    String id = Manifest.JSON.readTree(kv.out()).path("id").asText();
    idsByDisk.put(disk.name(), id);
    return id;
  }

  Path target() {
    return folder.resolve("salvaged");
  }

  String id(Disk disk) {
    return idsByDisk.get(disk.name());
  }

  /** The words of a command of {@code kv backup} on some disks. */
  String[] command(String verb, List<Disk> disks, String... options) {
    List<String> words = new ArrayList<>(List.of("backup", verb, "--in=" + target()));
    disks.forEach(disk -> words.add(id(disk)));
    words.addAll(List.of(options));
    return words.toArray(String[]::new);
  }

  Restored read(List<Disk> disks, Disk... preferred) throws IOException, DamagedBackupException {
    var said = new ByteArrayOutputStream();
    List<String> warnings = new ArrayList<>();
    var choice =
        new RestorePlanner.Choice(
            disks.stream().map(this::id).toList(),
            Optional.empty(),
            Optional.empty(),
            List.of(preferred).stream().map(this::id).toList());
    List<RestorePlan> plans =
        new RestorePlanner(
                catalog,
                choice,
                Optional.empty(),
                warnings::add,
                new PrintStream(said, true, UTF_8))
            .plans(() -> "", (_, _) -> {});
    Map<String, Map<String, String>> values = new TreeMap<>();
    for (RestorePlan plan : plans) {
      Map<String, String> own = new TreeMap<>();
      plan.read(
          rows -> {
            for (BackupRow row : rows) {
              assertNull(own.put(new String(row.key(), UTF_8), new String(row.value(), UTF_8)));
            }
          });
      values.put(plan.keyspace().name(), own);
    }
    return new Restored(plans, values, warnings, said.toString(UTF_8));
  }
}
