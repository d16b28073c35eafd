package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.raft.Invariant;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * The first 128 bits of the SHA-256 of a write or transaction. It leaves out the request id, and is
 * the same whether the write has an entry of its own or is one of a group.
 */
record WriteDigest(long high, long low) {
  private static final byte[] TRANSACTION = {0};

  /**
   * @param sha256 is reset when this returns
   */
  static WriteDigest of(Command command, MessageDigest sha256) {
    switch (command) {
      case Command.Write write -> update(sha256, write);
      case Transaction transaction -> {
        sha256.update(TRANSACTION);
        transaction.operations().forEach(operation -> update(sha256, operation));
      }
      case WriteGroup _ -> throw new Invariant.Broken("each write of a group has its own digest");
    }
    ByteBuffer digest = ByteBuffer.wrap(sha256.digest());
    return new WriteDigest(digest.getLong(), digest.getLong());
  }

  private static void update(MessageDigest sha256, Transaction.Op operation) {
    sha256.update(TransactionCodec.encodeWithoutValue(operation, new WireBuffer()).done());
    if (operation instanceof Command.Put put) {
      sha256.update(put.value());
    }
  }
}
