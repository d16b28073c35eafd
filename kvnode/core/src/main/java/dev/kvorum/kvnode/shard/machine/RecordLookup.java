package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Asks whether a shard has the record of a request.
 *
 * @param hash that its command is routed by
 */
public record RecordLookup(int hash, RequestId id) {

  /** {@link Outcome.Found} without a value, or {@link Outcome.Missing}. Any thread. */
  public ShardRead in(StateMachine machine) {
    Optional<ShardState> state = machine.shardState().filter(shard -> shard.serves(hash));
    boolean isFound = state.isPresent() && isIn(machine.engine(), state.get().range());
    if (state.filter(machine::isStillIn).isEmpty()) {
      return new ShardRead.KeyNotInShard();
    }
    OptionalLong age = OptionalLong.empty();
    return new ShardRead.Answered(
        isFound ? new Outcome.Found(new byte[0], 0, age) : new Outcome.Missing(age));
  }

  private boolean isIn(Engine engine, HashRange own) {
    return switch (id) {
      case IdempotencyKey(byte[] key) -> engine.get(EngineKeys.dedupe(hash, key)).isPresent();
      case WriterRequest request ->
          engine
              .get(EngineKeys.writer(own.from(), request.writer()))
              .filter(row -> WriterRecord.decode(row).sequence() >= request.sequence())
              .isPresent();
    };
  }

  public void encode(WireBuffer out) {
    out.u32(hash).raw(RequestIdCodec.encode(Optional.of(id)));
  }

  public static RecordLookup decode(ByteBuffer in) {
    return new RecordLookup(
        in.getInt(),
        RequestIdCodec.decode(in)
            .orElseThrow(() -> new IllegalArgumentException("a lookup without a request id")));
  }
}
