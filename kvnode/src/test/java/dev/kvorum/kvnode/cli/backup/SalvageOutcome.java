package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What {@code kv backup restore --all} would load into its first keyspace, and what it says. */
record SalvageOutcome(
    RestorePlan plan,
    Map<String, String> values,
    List<String> warnings,
    Map<String, String> leftOut,
    String said) {

  /**
   * @param gapExitCode empty as with {@code --incomplete}
   */
  static SalvageOutcome of(
      BackupRepository repository, List<String> ids, Optional<ExitCode> gapExitCode)
      throws IOException, DamagedBackupException {
    var said = new ByteArrayOutputStream();
    List<String> warnings = new ArrayList<>();
    Map<String, String> leftOut = new TreeMap<>();
    RestorePlan plan =
        new RestorePlanner(
                repository.catalog(),
                new RestorePlanner.Choice(ids, Optional.empty(), Optional.empty(), List.of()),
                gapExitCode,
                warnings::add,
                new PrintStream(said, true, UTF_8))
            .plans(() -> FixedCut.CLUSTER, leftOut::put)
            .getFirst();
    Map<String, String> values = new TreeMap<>();
    plan.read(
        rows -> {
          for (BackupRow row : rows) {
            assertNull(values.put(new String(row.key(), UTF_8), new String(row.value(), UTF_8)));
          }
        });
    return new SalvageOutcome(plan, values, warnings, leftOut, said.toString(UTF_8));
  }

  boolean doubts(String key) {
    return said.contains("key %s is kept, but may have been deleted".formatted(key));
  }

  boolean warns(String text) {
    return warnings.stream().anyMatch(warning -> warning.contains(text));
  }
}
