package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.KeptOutcomes;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The outcome of a write with an idempotency key, little-endian in the engine: u8 format, u64 log
 * index, u64 stamp, u32 hash of the partition key, 16 bytes digest of the request, the {@link
 * KeptOutcomes outcome}.
 *
 * @param order the log index, which orders records with the same stamp
 * @param partition decides which side of a split the record goes to
 * @param digest of the whole request without its stamp: another request with the same key is
 *     refused
 */
public record DedupeRecord(
    long order, long stampMillis, int partition, byte[] digest, Outcome.OfWrite outcome) {

  private static final byte FORMAT = 1;
  private static final int DIGEST_BYTES = 16;

  /** So many outcomes of operations take as much memory as the record of a single write. */
  static final int OUTCOMES_PER_KEY = 8;

  boolean isOfRequest(byte[] otherDigest) {
    return Arrays.equals(digest, otherDigest);
  }

  /** The first 16 bytes of the SHA-256 of an encoded command without its stamp. */
  public static byte[] digestOf(byte[] encodedCommand) {
    MessageDigest sha256 = Sha256.newDigest();
    CommandCodec.digestUnstamped(encodedCommand, sha256);
    return Arrays.copyOf(sha256.digest(), DIGEST_BYTES);
  }

  /** The same record with a later stamp. */
  DedupeRecord later(long millis) {
    return new DedupeRecord(order, stampMillis + millis, partition, digest, outcome);
  }

  /** The memory that it takes, counted in records of single writes. */
  int weight() {
    if (!(outcome instanceof Outcome.OfTransaction judged)) {
      return 1;
    }
    long own =
        judged.operations().stream().filter(each -> !(each instanceof Outcome.NotDone)).count();
    return 1 + (int) own / OUTCOMES_PER_KEY;
  }

  public byte[] encode() {
    var out = new WireBuffer().u8(FORMAT).u64(order).u64(stampMillis).u32(partition).raw(digest);
    KeptOutcomes.encode(outcome, out);
    return out.done();
  }

  /** Throws {@link IllegalArgumentException} for a format that this build does not know. */
  public static DedupeRecord decode(byte[] bytes) {
    return WireBuffer.read(bytes, "a dedupe record", FORMAT, DedupeRecord::record);
  }

  private static DedupeRecord record(ByteBuffer in) {
    long order = in.getLong();
    long stampMillis = in.getLong();
    int partition = in.getInt();
    byte[] digest = new byte[DIGEST_BYTES];
    in.get(digest);
    return new DedupeRecord(order, stampMillis, partition, digest, KeptOutcomes.decode(in));
  }
}
