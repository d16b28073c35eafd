package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionPart;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.format.AttemptCodec;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes a {@link TransactionStep}, little-endian: u8 version, i64 stamp, u8 operation, then the
 * fields of that step in the order of its record. A list has u32 count first.
 */
public final class StepCodec {
  private static final byte PREPARE = 12;
  private static final byte DECIDE = 13;
  private static final byte FINISH = 14;
  private static final byte RESOLVE = 15;
  private static final byte FORGET = 16;
  private static final byte PREPARE_SPARING_HISTORY = 17;
  private static final byte MERGE_FENCES = 18;

  /** Of a step without its operations. */
  private static final int USUAL_BYTES = 256;

  private StepCodec() {}

  public static byte[] encode(TransactionStep step) {
    WireBuffer out =
        new WireBuffer(USUAL_BYTES + TransactionCodec.expectedBytes(step.operations()))
            .u8(CommandCodec.VERSION)
            .u64(0);
    switch (step) {
      case TransactionStep.Prepare prepare -> {
        out.u8(prepare.sparesHistory() ? PREPARE_SPARING_HISTORY : PREPARE);
        TransactionCodec.encode(prepare.operations(), AttemptCodec.attempt(prepare.attempt(), out))
            .u32(prepare.readBytesMax())
            .u8(1);
      }
      case TransactionStep.Decide decide -> {
        TransactionCodec.encode(
                decide.operations(), AttemptCodec.attempt(decide.attempt(), out.u8(DECIDE)))
            .u32(decide.operations().size());
        decide.part().positions().forEach(out::u32);
        KeptOutcomes.encode(decide.others(), out.u32(decide.readBytesMax()));
        tickets(decide.tickets(), out)
            .raw(RequestIdCodec.encode(decide.requestId()))
            .bytes(decide.digest());
      }
      case TransactionStep.Finish(AttemptId attempt, int hash, Tickets tickets) ->
          tickets(tickets, AttemptCodec.attempt(attempt, out.u8(FINISH)).u32(hash));
      case TransactionStep.Resolve(AttemptId attempt) ->
          AttemptCodec.attempt(attempt, out.u8(RESOLVE));
      case TransactionStep.Forget(List<AttemptId> attempts) ->
          AttemptCodec.attempts(attempts, out.u8(FORGET));
      case TransactionStep.MergeFences(int hash, List<Long> nodes) -> {
        out.u8(MERGE_FENCES).u32(hash).u32(nodes.size());
        nodes.forEach(out::u64);
      }
    }
    return out.done();
  }

  /** Whether a command is a step. */
  public static boolean isStep(byte[] encoded) {
    byte operation = CommandCodec.operationOf(encoded);
    return PREPARE <= operation && operation <= MERGE_FENCES;
  }

  /** Only such a step has a request id. */
  static boolean isDecision(byte[] encoded) {
    return CommandCodec.operationOf(encoded) == DECIDE;
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no step. */
  public static TransactionStep decode(byte[] encoded) {
    return decode(encoded, ValueBytes.COPIED);
  }

  static TransactionStep decode(byte[] encoded, ValueBytes values) {
    return WireBuffer.read(encoded, "a command", CommandCodec.VERSION, in -> step(in, values));
  }

  private static TransactionStep step(ByteBuffer in, ValueBytes values) {
    in.getLong();
    byte operation = in.get();
    return switch (operation) {
      case PREPARE, PREPARE_SPARING_HISTORY -> {
        var prepare =
            new TransactionStep.Prepare(
                AttemptCodec.attempt(in),
                TransactionCodec.decode(in, values),
                in.getInt(),
                operation == PREPARE_SPARING_HISTORY);
        WireBuffer.flag(in); // 0 in some prepares of 0.4.0, which didn't wait for locks
        yield prepare;
      }
      case DECIDE ->
          new TransactionStep.Decide(
              AttemptCodec.attempt(in),
              new TransactionPart(
                  TransactionCodec.decode(in, values), WireBuffer.list(in, ByteBuffer::getInt)),
              in.getInt(),
              KeptOutcomes.operations(in),
              tickets(in),
              RequestIdCodec.decode(in),
              WireBuffer.bytes(in));
      case FINISH -> new TransactionStep.Finish(AttemptCodec.attempt(in), in.getInt(), tickets(in));
      case RESOLVE -> new TransactionStep.Resolve(AttemptCodec.attempt(in));
      case FORGET -> new TransactionStep.Forget(AttemptCodec.attempts(in));
      case MERGE_FENCES ->
          new TransactionStep.MergeFences(in.getInt(), WireBuffer.list(in, ByteBuffer::getLong));
      default -> throw new IllegalArgumentException("no step of a transaction");
    };
  }

  /** The digest of a transaction that a {@link TransactionStep.Decide} has. */
  public static byte[] digestOf(Transaction transaction) {
    return transaction.requestId().isPresent()
        ? new WriteDigest.Hasher().of(transaction).bytes()
        : new byte[0];
  }

  /** A list of u32 hash and u64 ticket. */
  public static WireBuffer tickets(Tickets tickets, WireBuffer out) {
    out.u32(tickets.size());
    for (int i = 0; i < tickets.size(); i++) {
      out.u32(tickets.hash(i)).u64(tickets.ticket(i));
    }
    return out;
  }

  public static Tickets tickets(ByteBuffer in) {
    int[] hashes = new int[WireBuffer.count(in)];
    long[] tickets = new long[hashes.length];
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = in.getInt();
      tickets[i] = in.getLong();
    }
    return new Tickets(hashes, tickets);
  }
}
