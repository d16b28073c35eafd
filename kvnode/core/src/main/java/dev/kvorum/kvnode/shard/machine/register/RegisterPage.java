package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A leaderless replica's records of some neighbouring keys, deleted ones included.
 *
 * @param covered the keys that it is complete for
 * @param rows in the order in which they were read
 */
public record RegisterPage(KeyRange covered, List<Row> rows) {

  private static final int DIGEST_BYTES = 16;

  public record Row(byte[] key, RegisterValue value) {

    /** Of key and value. */
    public int bytes() {
      return key.length + value.valueBytes();
    }

    public boolean isDeletion() {
      return value.value().isEmpty();
    }

    void encode(WireBuffer out) {
      value.encode(out.bytes(key));
    }

    static Row decode(ByteBuffer in) {
      return new Row(WireBuffer.bytes(in), RegisterValue.decode(in));
    }
  }

  /**
   * The same for two replicas that are complete for the same range, and have the same versions of
   * the same keys. Without the range, a page that ends where it is full looks like all there is.
   */
  public byte[] digest() {
    var versions = new WireBuffer().range(covered);
    for (Row row : rows) {
      versions.bytes(row.key()).u64(row.value().version());
    }
    return Arrays.copyOf(Sha256.newDigest().digest(versions.done()), DIGEST_BYTES);
  }

  /** A page that ends with the last of these rows, before the end of the range. */
  public static RegisterPage firstOf(KeyRange range, Direction direction, List<Row> rows) {
    byte[] last = rows.getLast().key();
    return new RegisterPage(
        switch (direction) {
          case FORWARD -> new KeyRange(range.start(), KeyRange.successor(last));
          case REVERSE -> new KeyRange(last, range.end());
        },
        rows);
  }

  /** Adds it to a message. */
  public WireBuffer encode(WireBuffer out) {
    out.range(covered).u32(rows.size());
    rows.forEach(row -> row.encode(out));
    return out;
  }

  public static RegisterPage decode(ByteBuffer in) {
    return new RegisterPage(WireBuffer.range(in), WireBuffer.list(in, Row::decode));
  }
}
