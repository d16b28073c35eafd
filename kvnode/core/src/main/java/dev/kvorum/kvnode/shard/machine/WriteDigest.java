package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.access.Sha256;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * The first 128 bits of the SHA-256 of a write or transaction. It leaves out the request id, and is
 * the same whether the write has an entry of its own or is one of a group.
 */
record WriteDigest(long high, long low) {
  /** Computes one digest after the other, on one thread. */
  static final class Hasher {
    private static final int TRANSACTION = 0;

    private final MessageDigest sha256 = Sha256.newDigest();
    private final WireBuffer buffer = new WireBuffer();

    WriteDigest of(Command command) {
      switch (command) {
        case Command.Write write -> update(write);
        case Transaction transaction -> {
          buffer.u8(TRANSACTION);
          transaction.operations().forEach(this::update);
        }
        case WriteGroup _ -> throw new Invariant.Broken("each write of a group has its own digest");
      }
      ByteBuffer digest = ByteBuffer.wrap(sha256.digest());
      return new WriteDigest(digest.getLong(), digest.getLong());
    }

    private void update(Transaction.Op operation) {
      TransactionCodec.encodeWithoutValue(operation, buffer).drainTo(sha256);
      if (operation instanceof Command.Put put) {
        sha256.update(put.value());
      }
    }
  }
}
