package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.RequestIdCodec;
import dev.kvorum.kvnode.shard.machine.entry.WriteDigest;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Asks a shard which writes of a request need no room: repeats, and those that replace a record as
 * large.
 */
public final class RecordLookup {
  private final int hash;
  private final RequestId id;
  private final int operations;
  private final List<WriteDigest> writes;

  private RecordLookup(int hash, RequestId id, int operations, List<WriteDigest> writes) {
    this.operations = operations;
    this.hash = hash;
    this.id = id;
    this.writes = writes;
  }

  /** For a command with a request id. */
  public static RecordLookup of(Command command) {
    List<? extends Command> writes =
        command instanceof WriteGroup group ? group.writes() : List.of(command);
    return new RecordLookup(
        command.hash(),
        command.requestId().orElseThrow(),
        WriterRecord.operationsOf(writes),
        writes.stream().map(new WriteDigest.Hasher()::of).toList());
  }

  /** Finds only a write that the shard would not apply again: it has a record, or a later one. */
  public static RecordLookup ofRepeat(Command.Write write) {
    RecordLookup any = of(write);
    // It claims more operations than any record has, so that it can't replace an earlier one.
    return new RecordLookup(any.hash, any.id, Integer.MAX_VALUE, any.writes);
  }

  /** The hash that its command is routed by. */
  public int hash() {
    return hash;
  }

  /** {@link Outcome.Found}, whose value is a {@link BitSet} of these writes. Any thread. */
  public ShardRead in(StateMachine machine) {
    Optional<ShardState> state = machine.shardState().filter(shard -> shard.serves(hash));
    BitSet found = state.map(shard -> in(machine.engine(), shard.range())).orElseGet(BitSet::new);
    if (state.filter(machine::isStillIn).isEmpty()) {
      return new ShardRead.KeyNotInShard();
    }
    return new ShardRead.Answered(new Outcome.Found(found.toByteArray(), 0, OptionalLong.empty()));
  }

  private BitSet in(Engine engine, HashRange own) {
    var found = new BitSet();
    switch (id) {
      case IdempotencyKey(byte[] key) ->
          found.set(0, engine.get(EngineKeys.dedupe(hash, key)).isPresent());
      case WriterRequest(var writer, long sequence) -> {
        Optional<WriterRecord> record =
            engine.get(EngineKeys.writer(own.from(), writer)).map(WriterRecord::decode);
        for (int i = 0; record.isPresent() && i < writes.size(); i++) {
          found.set(i, fits(record.get(), sequence, writes.get(i)));
        }
      }
    }
    return found;
  }

  private boolean fits(WriterRecord record, long sequence, WriteDigest write) {
    return record.sequence() == sequence
        ? record.outcomeOf(write).isPresent()
        : record.sequence() > sequence || operations <= record.operations();
  }

  public void encode(WireBuffer out) {
    out.u32(hash).raw(RequestIdCodec.encode(Optional.of(id))).u32(operations).u32(writes.size());
    writes.forEach(write -> out.u64(write.high()).u64(write.low()));
  }

  public static RecordLookup decode(ByteBuffer in) {
    return new RecordLookup(
        in.getInt(),
        RequestIdCodec.decode(in)
            .orElseThrow(() -> new IllegalArgumentException("a lookup without a request id")),
        in.getInt(),
        WireBuffer.list(in, each -> new WriteDigest(each.getLong(), each.getLong())));
  }
}
