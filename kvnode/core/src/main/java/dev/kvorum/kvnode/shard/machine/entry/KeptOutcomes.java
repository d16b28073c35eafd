package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/**
 * The outcomes that a shard keeps for repeated writes, little-endian: u8 outcome and u64 version,
 * and for an add the i64 result, and u64 the time left if it has that. A transaction has instead of
 * the version u32 the number of its operations, and an outcome for each; those that say nothing
 * have no version.
 */
public final class KeptOutcomes {
  private static final int COMMITTED = 7;
  private static final int NOT_COMMITTED = 8;

  private KeptOutcomes() {}

  /** The outcome as it is stored: without the values that a transaction has read. */
  public static Outcome.OfWrite withoutReads(Outcome.OfWrite outcome) {
    return outcome instanceof Outcome.OfTransaction judged ? withoutReads(judged) : outcome;
  }

  public static Outcome.OfTransaction withoutReads(Outcome.OfTransaction judged) {
    return judged.with(judged.operations().stream().map(KeptOutcomes::withoutRead).toList());
  }

  private static Outcome withoutRead(Outcome ofOperation) {
    return ofOperation instanceof Outcome.OfRead ? Outcome.NOT_DONE : ofOperation;
  }

  public static void encode(Outcome.OfWrite outcome, WireBuffer out) {
    switch (outcome) {
      case Outcome.Committed(List<Outcome> operations) -> encode(operations, out.u8(COMMITTED));
      case Outcome.NotCommitted(List<Outcome> operations) ->
          encode(operations, out.u8(NOT_COMMITTED));
      default -> encodeSingle(outcome, out);
    }
  }

  static void encode(List<Outcome> operations, WireBuffer out) {
    out.u32(operations.size());
    operations.forEach(operation -> encodeSingle(operation, out));
  }

  private static void encodeSingle(Outcome single, WireBuffer out) {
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
      case Outcome.Added(long version, long value, boolean created, OptionalLong ttl)
          when ttl.isPresent() ->
          out.u8(created ? 16 : 17).u64(version).u64(value).u64(ttl.getAsLong());
      case Outcome.Added(long version, long value, boolean created, _) ->
          out.u8(created ? 12 : 13).u64(version).u64(value);
      case Outcome.NotANumber _ -> out.u8(14).u64(0);
      case Outcome.OutOfRange(long current, OptionalLong ttl) when ttl.isPresent() ->
          out.u8(18).u64(current).u64(ttl.getAsLong());
      case Outcome.OutOfRange(long current, _) -> out.u8(15).u64(current);
      case Outcome.IdempotencyKeyReused _,
          Outcome.Superseded _,
          Outcome.TooManyWrites _,
          Outcome.Unknown _,
          Outcome.Refusal _,
          Outcome.OfRead _,
          Outcome.OfTransaction _,
          Outcome.OfStep _,
          Outcome.GroupWritten _ ->
          throw new Invariant.Broken("only outcomes of applied writes are remembered");
    }
  }

  public static Outcome.OfWrite decode(ByteBuffer in) {
    byte code = in.get();
    return switch (code) {
      case COMMITTED -> new Outcome.Committed(operations(in));
      case NOT_COMMITTED -> new Outcome.NotCommitted(operations(in));
      default -> single(code, in) instanceof Outcome.OfWrite ofWrite ? ofWrite : unknown(code);
    };
  }

  static List<Outcome> operations(ByteBuffer in) {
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
      case 12, 13 -> new Outcome.Added(in.getLong(), in.getLong(), code == 12);
      case 14 -> without(in, new Outcome.NotANumber());
      case 15 -> new Outcome.OutOfRange(in.getLong());
      case 16, 17 ->
          new Outcome.Added(in.getLong(), in.getLong(), code == 16, OptionalLong.of(in.getLong()));
      case 18 -> new Outcome.OutOfRange(in.getLong(), OptionalLong.of(in.getLong()));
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
