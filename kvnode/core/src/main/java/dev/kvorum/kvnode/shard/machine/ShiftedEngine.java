package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.util.Arrays;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * The engine of a merge's donor, with its deadlines and the stamps of its history in the time of
 * the receiver (safety rule A26). It is only read.
 */
public final class ShiftedEngine extends DelegatingEngine {

  /** The rows before these are watermarks, which have no stamp. */
  private static final KeyRange CHANGES = EngineKeys.changesAfter(0);

  private final long shiftMillis;

  private ShiftedEngine(Engine donor, long shiftMillis) {
    super(donor);
    this.shiftMillis = shiftMillis;
  }

  public static Engine of(Engine donor, long shiftMillis) {
    return shiftMillis == 0 ? donor : new ShiftedEngine(donor, shiftMillis);
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return super.get(shiftedKey(key, -shiftMillis)).map(value -> shiftedValue(key, value));
  }

  @Override
  public View view() {
    return new ShiftedView(super.view());
  }

  /**
   * Shifts a row of the expiry index, or the bound of a range, which may be shorter than a row. A
   * time that the index can't hold becomes the start or the end of the index, where no row is.
   */
  private static byte[] shiftedKey(byte[] key, long millis) {
    if (RowKind.of(key).shift != RowKind.Shift.DEADLINE_IN_KEY) {
      return key;
    }
    byte[] row = Arrays.copyOf(key, Math.max(key.length, EngineKeys.EXPIRY_PREFIX_BYTES));
    long deadline = EngineKeys.deadlineOfExpiry(row);
    if (deadline < 0) {
      return EngineKeys.ALL_EXPIRY.end();
    }
    return deadline < -millis
        ? EngineKeys.ALL_EXPIRY.start()
        : EngineKeys.expiry(deadline + millis, EngineKeys.userKeyOfExpiry(row));
  }

  private byte[] shiftedValue(byte[] key, byte[] value) {
    return switch (RowKind.of(key).shift) {
      case DEADLINE_IN_VALUE -> StoredValue.shifted(value, shiftMillis);
      case STAMP_OF_CHANGE ->
          CHANGES.contains(key) ? ChangedRow.shifted(value, shiftMillis) : value;
      case NONE, DEADLINE_IN_KEY, AGE_IS_KEPT -> value;
    };
  }

  private final class ShiftedView implements View {

    private final View view;

    ShiftedView(View view) {
      this.view = view;
    }

    @Override
    public long appliedIndex() {
      return view.appliedIndex();
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return view.get(shiftedKey(key, -shiftMillis)).map(value -> shiftedValue(key, value));
    }

    @Override
    public Cursor scan(KeyRange range, Direction direction) {
      var stored =
          new KeyRange(
              shiftedKey(range.start(), -shiftMillis), shiftedKey(range.end(), -shiftMillis));
      return new ShiftedCursor(view.scan(stored, direction));
    }

    @Override
    public void close() {
      view.close();
    }
  }

  /** Skips rows that would be due before 1970. Only keys that the donor has split off have such. */
  private final class ShiftedCursor implements Cursor {

    private final Cursor pairs;
    private Optional<KeyValue> next = Optional.empty();

    ShiftedCursor(Cursor pairs) {
      this.pairs = pairs;
    }

    @Override
    public boolean hasNext() {
      while (next.isEmpty() && pairs.hasNext()) {
        KeyValue pair = pairs.next();
        byte[] key = shiftedKey(pair.key(), shiftMillis);
        if (!Arrays.equals(key, EngineKeys.ALL_EXPIRY.start())) {
          next = Optional.of(new KeyValue(key, shiftedValue(key, pair.value())));
        }
      }
      return next.isPresent();
    }

    @Override
    public KeyValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      KeyValue pair = next.orElseThrow();
      next = Optional.empty();
      return pair;
    }

    @Override
    public long skippedDeletions() {
      return pairs.skippedDeletions();
    }

    @Override
    public void close() {
      pairs.close();
    }
  }
}
