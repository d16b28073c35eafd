package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.backup.SalvagedReplica.Condition;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the values and deletions of a leaderless replica on a salvaged disk, page by page. Damage
 * ends the rows of this replica only, so that the rest of the disk is still saved. Thread-safe.
 */
public final class ReplicaPager {

  private final RegisterReader reader;
  private final ShardState state;
  private final long node;
  private final long forgotten;
  private final Consumer<String> report;

  private Condition condition;
  private KeyRange left = KeyRange.ALL;
  private RowChecksum sum = RowChecksum.ZERO;
  private long highestVersion;
  private int pageBytes;

  /**
   * @param machine has entered an epoch, and applies nothing more
   * @param ofFiles what opening the disk has shown; {@link Condition#COMPLETE} without any damage
   * @param report gets lines for the user
   */
  public ReplicaPager(
      RegisterMachine machine, long node, Condition ofFiles, Consumer<String> report) {
    reader = new RegisterReader(machine);
    state = machine.shardState().orElseThrow();
    forgotten = machine.registerState().bounds().forgotten();
    condition = reader.hasSwept() || ofFiles == Condition.DAMAGED ? ofFiles : Condition.UNSWEPT;
    this.node = node;
    this.report = report;
  }

  public synchronized RowPage next(int bytesMax) {
    List<BackupRow> rows = new ArrayList<>();
    pageBytes = 0;
    boolean more = false;
    try {
      more = reader.readStored(left, row -> add(row, rows) < bytesMax);
    } catch (EngineException e) {
      e.throwUnlessDamage();
      endAtDamage(e);
    } catch (IllegalArgumentException e) { // LMDB has no checksums, so it may give any bytes
      endAtDamage(e);
    }
    if (more) {
      left = new KeyRange(KeyRange.successor(rows.getLast().key()), left.end());
    }
    sum = sum.plus(RowChecksum.of(rows));
    return new RowPage(rows, sum, more);
  }

  private void endAtDamage(RuntimeException damage) {
    condition = Condition.DAMAGED;
    report.accept(
        "shard %d: its replica is saved only up to the damage: %s"
            .formatted(state.shard(), damage.getMessage()));
  }

  /** Returns the bytes of the page so far. */
  private int add(RegisterPage.Row row, List<BackupRow> rows) {
    long version = row.value().version();
    rows.add(
        row.value()
            .value()
            .map(value -> new BackupRow(row.key(), value, version, StoredValue.NEVER))
            .orElseGet(() -> BackupRow.deletion(row.key(), version)));
    highestVersion = Math.max(highestVersion, version);
    pageBytes += rows.getLast().bytes();
    return pageBytes;
  }

  /** Its version and its condition are final after the last page. */
  public synchronized SalvagedReplica replica() {
    var shard =
        new CutShard(
            Long.toString(state.shard()),
            Long.toUnsignedString(node),
            state.range().from(),
            state.range().to(),
            0,
            0,
            highestVersion,
            Version.millisOf(highestVersion),
            0);
    return new SalvagedReplica(shard, forgotten, condition);
  }
}
