package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.KeptOutcomes;
import dev.kvorum.kvnode.shard.machine.entry.WriteDigest;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a shard remembers of a writer: the outcomes of its latest request. Little-endian in the
 * engine: u8 format, u64 sequence number, u64 stamp, u32 count, and for each write 16 bytes of its
 * digest and its {@link KeptOutcomes outcome}.
 *
 * @param stampMillis of its last use
 */
public record WriterRecord(long sequence, long stampMillis, List<AppliedWrite> writes) {
  private static final byte FORMAT = 1;

  /** The heap of a record, without its writes. */
  static final int BYTES = 176;

  /** The heap of a single write, and of each operation of a transaction. */
  static final long OPERATION_BYTES = 80;

  record AppliedWrite(WriteDigest digest, Outcome.OfWrite outcome) {}

  public WriterRecord {
    writes = List.copyOf(writes);
  }

  Optional<Outcome.OfWrite> outcomeOf(WriteDigest digest) {
    for (AppliedWrite write : writes) {
      if (write.digest().equals(digest)) {
        return Optional.of(write.outcome());
      }
    }
    return Optional.empty();
  }

  long heapBytes() {
    return BYTES + OPERATION_BYTES * operations();
  }

  /** Whether a request may have so many writes, and no more operations than one transaction. */
  boolean hasRoomFor(List<? extends Proposal> added) {
    return writes.size() + added.size() <= WriterRequest.WRITES_MAX
        && operations() + operationsOf(added) <= Transaction.OPERATIONS_MAX;
  }

  int operations() {
    int count = 0;
    for (AppliedWrite write : writes) {
      count +=
          write.outcome() instanceof Outcome.OfTransaction judged ? judged.operations().size() : 1;
    }
    return count;
  }

  static int operationsOf(List<? extends Proposal> writes) {
    int count = 0;
    for (Proposal write : writes) {
      count += write.operationCount();
    }
    return count;
  }

  /** The same record with a later stamp. */
  WriterRecord later(long millis) {
    return new WriterRecord(sequence, stampMillis + millis, writes);
  }

  /** For two shards that merge: the later request, or the writes of both for the same one. */
  WriterRecord merge(WriterRecord other) {
    long latest = Math.max(sequence, other.sequence);
    return new WriterRecord(
        latest,
        Math.max(stampMillis, other.stampMillis),
        Stream.of(this, other)
            .filter(record -> record.sequence == latest)
            .flatMap(record -> record.writes.stream())
            .distinct()
            .toList());
  }

  public byte[] encode() {
    var out =
        new WireBuffer(32 * (1 + writes.size()))
            .u8(FORMAT)
            .u64(sequence)
            .u64(stampMillis)
            .u32(writes.size());
    for (AppliedWrite write : writes) {
      KeptOutcomes.encode(
          write.outcome(), out.u64(write.digest().high()).u64(write.digest().low()));
    }
    return out.done();
  }

  /** Throws {@link IllegalArgumentException} for a format that this build does not know. */
  public static WriterRecord decode(byte[] bytes) {
    return WireBuffer.read(
        bytes,
        "a writer's record",
        FORMAT,
        in ->
            new WriterRecord(in.getLong(), in.getLong(), WireBuffer.list(in, WriterRecord::write)));
  }

  private static AppliedWrite write(ByteBuffer in) {
    return new AppliedWrite(new WriteDigest(in.getLong(), in.getLong()), KeptOutcomes.decode(in));
  }
}
