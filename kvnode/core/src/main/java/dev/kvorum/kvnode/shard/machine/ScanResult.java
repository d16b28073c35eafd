package dev.kvorum.kvnode.shard.machine;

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
      return rows.stream().mapToInt(Row::bytes).sum();
    }
  }

  record Refused(Outcome.Refusal why) implements ScanResult {}

  /**
   * @param ttlMillis how long the key still lives, about; empty: for ever
   */
  record Row(byte[] key, byte[] value, long version, OptionalLong ttlMillis) {

    /** Of a key that doesn't expire. */
    public Row(byte[] key, byte[] value, long version) {
      this(key, value, version, OptionalLong.empty());
    }

    /** Of key and value. */
    public int bytes() {
      return key.length + value.length;
    }
  }
}
