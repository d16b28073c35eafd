package dev.kvorum.kvnode.shard.machine.result;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The result of a scan. */
public sealed interface ScanResult {

  /**
   * @param more the remaining range, empty when the page reached the end
   */
  record Page(List<Row> rows, Optional<dev.kvorum.kvnode.engine.KeyRange> more)
      implements ScanResult {

    /** Of keys and values. */
    public int bytes() {
      int bytes = 0;
      for (Row row : rows) {
        bytes += row.bytes();
      }
      return bytes;
    }
  }

  record Refused(Outcome.Refusal why) implements ScanResult {}

  /**
   * @param ttlMillis how long the key still lives, about; empty: for ever
   * @param valueBytes the size of the key's value, also if the {@link Projection} leaves it out and
   *     {@code value} is empty
   */
  record Row(byte[] key, byte[] value, long version, OptionalLong ttlMillis, int valueBytes) {

    private static final byte[] LEFT_OUT = {};

    /** The heap of a row besides its key and value. */
    public static final int OBJECT_BYTES = 64;

    public Row {
      if (valueBytes < 0 || value.length > 0 && value.length != valueBytes) {
        throw new IllegalArgumentException(value.length + " bytes of a value of " + valueBytes);
      }
    }

    public Row(byte[] key, byte[] value, long version, OptionalLong ttlMillis) {
      this(key, value, version, ttlMillis, value.length);
    }

    /** Of a key that doesn't expire. */
    public Row(byte[] key, byte[] value, long version) {
      this(key, value, version, OptionalLong.empty());
    }

    public Row withoutValue() {
      return new Row(key, LEFT_OUT, version, ttlMillis, valueBytes);
    }

    /** As {@link #bytes}, with the objects. */
    public int heapBytes() {
      return bytes() + OBJECT_BYTES;
    }

    /** Of key and value, as far as the row has it. */
    public int bytes() {
      return key.length + value.length;
    }
  }
}
