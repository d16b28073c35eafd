package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.util.Optional;

/**
 * Carries out the {@link StandbyEntry}s of a loading shard. Each is a batch of its own. The rows of
 * a round lie beside the values, and become values only when the round is known to be committed
 * (safety rule F1).
 */
public record StandbyRounds(Engine engine, ExpiryIndex expiryIndex, RequestTables requestTables) {
  /**
   * The time of a standby's shard begins here, and not at the date. So the promotion can always
   * advance it to the right date, whatever date the cluster has had before (safety rule F10).
   */
  static final long FIRST_STAMP_MILLIS = 1;

  private static final byte[] NOTHING = {};

  /**
   * Little-endian in the engine: u8 format, and the members.
   *
   * @param open the newest round that the shard has heard of
   * @param staged the round whose rows it may have. It takes rows once that is the open round
   * @param nextKey the user's key from which on rows of that round are left
   */
  private record Progress(long open, long staged, byte[] nextKey) {
    private static final byte FORMAT = 1;

    byte[] encode() {
      return new WireBuffer().u8(FORMAT).u64(open).u64(staged).bytes(nextKey).done();
    }

    static Progress decode(byte[] bytes) {
      return WireBuffer.read(
          bytes,
          "the rounds of a standby",
          FORMAT,
          in -> new Progress(in.getLong(), in.getLong(), WireBuffer.bytes(in)));
    }
  }

  /**
   * Whether the shard takes rows straight into its values: a standby only in its first copy (safety
   * rule F3).
   */
  boolean allowsLoad() {
    return !hasFirstCopy(engine);
  }

  /** Whether the replica in an engine belongs to a standby, and has all rows of its first copy. */
  public static boolean hasFirstCopy(Engine engine) {
    return progress(engine).open() > Standby.FIRST_ROUND;
  }

  /** Whether a command is of the newest round, and may be applied now (safety rule F3). */
  boolean takes(StandbyEntry command) {
    Progress progress = progress(engine);
    return command instanceof StandbyEntry.Settle
        ? command.round() >= progress.open()
        : command.round() == progress.open() && command.round() == progress.staged();
  }

  /**
   * Applies a command that the shard {@link #takes}, and returns whether it needs no repeat.
   *
   * @param stampMillis the shard's time
   */
  boolean apply(StandbyEntry command, HashRange own, long stampMillis, Batch batch) {
    requestTables.expire(stampMillis, batch); // those of a switch that has failed
    switch (command) {
      case StandbyEntry.Stage stage ->
          stage.rows().forEach(row -> stage(row, stage.round(), batch));
      case StandbyEntry.Remember remember ->
          RetryRecords.store(remember.records(), requestTables, stampMillis, batch);
      case StandbyEntry.Settle settle -> {
        Progress next = settle(settle, own, batch);
        batch.put(EngineKeys.ROUNDS, next.encode());
        return next.staged() == next.open();
      }
    }
    return true;
  }

  /** The shard is no longer loading. */
  void end(Batch batch) {
    engine.get(EngineKeys.ROUNDS).ifPresent(_ -> batch.delete(EngineKeys.ROUNDS));
  }

  /** A deletion has the version 0. */
  private static void stage(BackupRow row, long round, Batch batch) {
    batch.put(
        EngineKeys.staged(round, row.key()),
        new StoredValue(row.version(), row.expiresAtMillis(), row.value()).encode());
  }

  private Progress settle(StandbyEntry.Settle command, HashRange own, Batch batch) {
    Progress before = progress(engine);
    if (before.staged() == command.round()) {
      return before;
    }
    boolean isCommitted = isCommitted(before.staged(), command);
    boolean hasDeadlines = isCommitted && expiryIndex.hasRows(own);
    var left =
        new KeyRange(
            EngineKeys.staged(before.staged(), before.nextKey()),
            EngineKeys.staged(before.staged() + 1, NOTHING));
    try (View view = engine.view();
        Cursor rows = view.scan(left, Direction.FORWARD)) {
      for (long bytes = 0; rows.hasNext(); ) {
        KeyValue row = rows.next();
        byte[] key = EngineKeys.userKeyOfExpiry(row.key());
        if (bytes >= command.bytesMax()) {
          return new Progress(command.round(), before.staged(), key);
        }
        bytes += row.key().length + row.value().length;
        batch.delete(row.key());
        if (hasDeadlines) {
          bytes += removeExpiryRow(view, key, batch);
        }
        if (isCommitted) {
          write(key, row.value(), batch);
        }
      }
    }
    return new Progress(command.round(), command.round(), NOTHING);
  }

  private static boolean isCommitted(long round, StandbyEntry.Settle command) {
    return round == command.committedRound();
  }

  /** Returns the bytes that it has read. */
  private static int removeExpiryRow(View view, byte[] key, Batch batch) {
    Optional<byte[]> old = view.get(EngineKeys.data(key));
    old.map(StoredValue::deadlineOf)
        .filter(deadline -> deadline != StoredValue.NEVER)
        .ifPresent(deadline -> batch.delete(EngineKeys.expiry(deadline, key)));
    return old.map(bytes -> bytes.length).orElse(0);
  }

  private static void write(byte[] key, byte[] staged, Batch batch) {
    if (StoredValue.versionOf(staged) == 0) {
      batch.delete(EngineKeys.data(key));
      return;
    }
    batch.put(EngineKeys.data(key), staged);
    if (StoredValue.deadlineOf(staged) != StoredValue.NEVER) {
      ExpiryIndex.add(key, StoredValue.deadlineOf(staged), batch);
    }
  }

  private static Progress progress(Engine engine) {
    return engine.get(EngineKeys.ROUNDS).map(Progress::decode).orElse(new Progress(0, 0, NOTHING));
  }
}
