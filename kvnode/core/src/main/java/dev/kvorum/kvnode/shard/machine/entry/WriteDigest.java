package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * The first 128 bits of the SHA-256 of a write or transaction. It leaves out the request id, and is
 * the same whether the write has an entry of its own or is one of a group.
 */
public record WriteDigest(long high, long low) {
  static WriteDigest of(byte[] bytes) {
    ByteBuffer digest = ByteBuffer.wrap(bytes);
    return new WriteDigest(digest.getLong(), digest.getLong());
  }

  public byte[] bytes() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array();
  }

  /** Computes one digest after the other, on one thread. */
  public static final class Hasher {
    private static final int TRANSACTION = 0;

    private final MessageDigest sha256 = Sha256.newDigest();
    private final WireBuffer buffer = new WireBuffer();

    public WriteDigest of(Proposal command) {
      switch (command) {
        case TransactionStep.Decide decide -> {
          return WriteDigest.of(decide.digest());
        }
        case Command.Write write -> update(write);
        case Transaction transaction -> {
          buffer.u8(TRANSACTION);
          transaction.operations().forEach(this::update);
        }
        case WriteGroup _, TransactionStep _ ->
            throw new Invariant.Broken("only writes and transactions have a digest");
      }
      return WriteDigest.of(sha256.digest());
    }

    private void update(Transaction.Op operation) {
      TransactionCodec.encodeWithoutValue(operation, buffer).drainTo(sha256);
      if (operation instanceof Command.Put put) {
        sha256.update(put.value());
      }
    }
  }
}
