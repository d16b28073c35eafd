package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.raft.Invariant;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * The outcome of a write with an idempotency key, little-endian in the engine: u8 format, u64 log
 * index, u64 stamp, u32 hash of the partition key, 16 bytes digest of the request, u8 outcome, u64
 * version. A transaction has instead of the version u32 the number of its operations, and an
 * outcome and a version for each; those that say nothing have no version.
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
  private static final int COMMITTED = 7;
  private static final int NOT_COMMITTED = 8;

  /** So many outcomes of operations take as much memory as the record of a single write. */
  private static final int OUTCOMES_PER_KEY = 8;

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

  /** The outcome as it is stored: without the values that a transaction has read. */
  static Outcome.OfWrite withoutReads(Outcome.OfWrite outcome) {
    return outcome instanceof Outcome.OfTransaction judged
        ? judged.with(judged.operations().stream().map(DedupeRecord::withoutRead).toList())
        : outcome;
  }

  private static Outcome withoutRead(Outcome ofOperation) {
    return ofOperation instanceof Outcome.OfRead ? Outcome.NOT_DONE : ofOperation;
  }

  public byte[] encode() {
    var out = new WireBuffer().u8(FORMAT).u64(order).u64(stampMillis).u32(partition).raw(digest);
    switch (outcome) {
      case Outcome.Committed(List<Outcome> operations) -> encode(COMMITTED, operations, out);
      case Outcome.NotCommitted(List<Outcome> operations) -> encode(NOT_COMMITTED, operations, out);
      default -> encode(outcome, out);
    }
    return out.done();
  }

  private static void encode(int kind, List<Outcome> operations, WireBuffer out) {
    out.u8(kind).u32(operations.size());
    operations.forEach(operation -> encode(operation, out));
  }

  private static void encode(Outcome single, WireBuffer out) {
    switch (single) {
      case Outcome.NotDone _ -> out.u8(0);
      case Outcome.Created(long version) -> out.u8(1).u64(version);
      case Outcome.Replaced(long version) -> out.u8(2).u64(version);
      case Outcome.Deleted(long version) -> out.u8(3).u64(version);
      case Outcome.NothingToDelete _ -> out.u8(4).u64(0);
      case Outcome.PreconditionFailed(OptionalLong current) ->
          out.u8(current.isPresent() ? 5 : 6).u64(current.orElse(0));
      case Outcome.ValuesTooLarge _ -> out.u8(11).u64(0);
      case Outcome.ConditionHeld(OptionalLong current) ->
          out.u8(current.isPresent() ? 9 : 10).u64(current.orElse(0));
      case Outcome.IdempotencyKeyReused _,
          Outcome.Unknown _,
          Outcome.Refusal _,
          Outcome.OfRead _,
          Outcome.OfTransaction _,
          Outcome.GroupWritten _ ->
          throw new Invariant.Broken("only outcomes of applied writes are remembered");
    }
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
    return new DedupeRecord(order, stampMillis, partition, digest, outcome(in));
  }

  private static Outcome.OfWrite outcome(ByteBuffer in) {
    byte code = in.get();
    return switch (code) {
      case COMMITTED -> new Outcome.Committed(operations(in));
      case NOT_COMMITTED -> new Outcome.NotCommitted(operations(in));
      default -> single(code, in) instanceof Outcome.OfWrite ofWrite ? ofWrite : unknown(code);
    };
  }

  private static List<Outcome> operations(ByteBuffer in) {
    return WireBuffer.list(in, each -> single(each.get(), each));
  }

  private static Outcome single(byte code, ByteBuffer in) {
    return switch (code) {
      case 0 -> Outcome.NOT_DONE;
      case 1 -> new Outcome.Created(in.getLong());
      case 2 -> new Outcome.Replaced(in.getLong());
      case 3 -> new Outcome.Deleted(in.getLong());
      case 4 -> without(in, new Outcome.NothingToDelete());
      case 5 -> new Outcome.PreconditionFailed(OptionalLong.of(in.getLong()));
      case 6 -> without(in, new Outcome.PreconditionFailed(OptionalLong.empty()));
      case 9 -> new Outcome.ConditionHeld(OptionalLong.of(in.getLong()));
      case 10 -> without(in, new Outcome.ConditionHeld(OptionalLong.empty()));
      case 11 -> without(in, new Outcome.ValuesTooLarge());
      default -> unknown(code);
    };
  }

  private static Outcome without(ByteBuffer in, Outcome outcome) {
    WireBuffer.none(in);
    return outcome;
  }

  private static Outcome.OfWrite unknown(byte code) {
    throw new IllegalArgumentException("outcome " + code + ": from a newer version");
  }
}
