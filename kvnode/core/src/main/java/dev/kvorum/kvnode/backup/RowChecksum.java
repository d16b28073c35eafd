package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.List;

/**
 * The number of some rows, and the sum of their SHA-256 modulo 2^256. Sums add up in any order, so
 * one sum says whether two keyspaces have the same rows, whatever their shards are.
 *
 * <p>The digest of a row is over u32 length of the key, u64 version, u64 end of its life, all
 * little-endian, then the key and the value.
 */
public record RowChecksum(long rows, BigInteger value) {

  public static final RowChecksum ZERO = new RowChecksum(0, BigInteger.ZERO);

  private static final int BITS = 256;
  private static final BigInteger MASK = BigInteger.ONE.shiftLeft(BITS).subtract(BigInteger.ONE);

  public static RowChecksum of(List<BackupRow> rows) {
    MessageDigest digest = Sha256.newDigest();
    ByteBuffer head =
        ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    long[] wordSums = new long[BITS / Integer.SIZE]; // they carry only at the end
    for (BackupRow row : rows) {
      head.clear().putInt(row.key().length).putLong(row.version()).putLong(row.expiresAtMillis());
      digest.update(head.array());
      digest.update(row.key());
      ByteBuffer words = ByteBuffer.wrap(digest.digest(row.value()));
      for (int i = 0; i < wordSums.length; i++) {
        wordSums[i] += Integer.toUnsignedLong(words.getInt());
      }
    }
    BigInteger sum = BigInteger.ZERO;
    for (long wordSum : wordSums) {
      sum = sum.shiftLeft(Integer.SIZE).add(BigInteger.valueOf(wordSum));
    }
    return new RowChecksum(rows.size(), sum.and(MASK));
  }

  /** Throws {@link NumberFormatException} for a text that {@link #hex} doesn't give. */
  public static RowChecksum parse(long rows, String hex) {
    return new RowChecksum(rows, new BigInteger(hex, 16));
  }

  public RowChecksum plus(RowChecksum other) {
    return new RowChecksum(rows + other.rows, value.add(other.value).and(MASK));
  }

  public String hex() {
    return "%064x".formatted(value);
  }

  @Override
  public String toString() {
    return rows + " rows with the sum " + hex();
  }
}
