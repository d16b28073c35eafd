package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ValueBytes;
import java.util.List;

/** The footprint of a {@link KeyValueMachine}. */
record KeyValueFootprint(RequestTables tables, TransactionTables transactions)
    implements Footprint {
  @Override
  public long addedRowBytes(byte[] command) {
    long rows = CommandCodec.putCount(command);
    return rows == 0 || isRepeat(command) ? 0 : command.length + rows * ROW_BYTES;
  }

  @Override
  public long idempotencyBytes() {
    return tables.heapBytes() + transactions.heapBytes();
  }

  @Override
  public long addedIdempotencyBytes(byte[] command) {
    return addedRequestBytes(command)
        + TransactionTables.addedBytes(command)
        + (long) CommandCodec.copiedRecordCount(command) * DedupeTable.RECORD_BYTES;
  }

  private long addedRequestBytes(byte[] command) {
    return switch (CommandCodec.requestIdOf(command).orElse(null)) {
      case null -> 0;
      case IdempotencyKey _ -> isRepeat(command) ? 0 : DedupeTable.RECORD_BYTES;
      case WriterRequest request ->
          tables.writers().addedBytes(request, newWrites(request, command));
    };
  }

  @Override
  public long copiedIdempotencyBytes(byte[] shardCommand) {
    return ShardCommandCodec.decode(shardCommand) instanceof ShardCommand.Split
        ? tables.writers().heapBytes()
        : 0;
  }

  /** Whether the command would be answered from a record alone. */
  private boolean isRepeat(byte[] command) {
    return switch (CommandCodec.requestIdOf(command).orElse(null)) {
      case null -> false;
      case IdempotencyKey key -> !tables.keys().find(key).isEmpty();
      case WriterRequest request -> newWrites(request, command).isEmpty();
    };
  }

  private List<? extends Proposal> newWrites(WriterRequest request, byte[] encoded) {
    // Only a request that the table knows is compared by its values.
    boolean isKnown = tables.writers().find(request).isPresent();
    Proposal command =
        CommandCodec.decodeProposal(encoded, isKnown ? ValueBytes.COPIED : ValueBytes.SKIPPED);
    return tables
        .writers()
        .newWrites(
            request, command instanceof WriteGroup group ? group.writes() : List.of(command));
  }
}
