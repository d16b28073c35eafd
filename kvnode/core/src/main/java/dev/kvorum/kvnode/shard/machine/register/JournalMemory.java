package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.heap.HeapAccount;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The memory of all {@link KeyJournal}s of a node, in chunks. When it is used up, the oldest chunk
 * of the node is dropped. It is also the lock of these journals, as one takes chunks from another.
 */
public final class JournalMemory {

  public static final int CHUNK_BYTES = 2 << 10;

  /** With its buffer, its position and its places in two collections. */
  public static final int RESERVED_CHUNK_BYTES = CHUNK_BYTES + 192;

  /** 16 MiB, or half a million writes with keys of 20 bytes: a busy node always uses all of it. */
  private static final int CHUNKS_MAX = 8 << 10;

  private final HeapAccount account;

  /** The journal of each chunk, the oldest first. */
  private final Deque<KeyJournal> owners = new ArrayDeque<>();

  public JournalMemory(HeapAccount account) {
    this.account = account;
  }

  /** Returns false if there is no room, though all journals have lost all their chunks. */
  boolean reserveChunk(KeyJournal owner) {
    while (owners.size() >= CHUNKS_MAX || !account.tryReserve(RESERVED_CHUNK_BYTES)) {
      if (owners.isEmpty()) {
        return false;
      }
      owners.removeFirst().dropOldestChunk();
      account.release(RESERVED_CHUNK_BYTES);
    }
    owners.addLast(owner);
    return true;
  }

  void releaseChunks(KeyJournal owner) {
    long before = owners.size();
    owners.removeIf(owner::equals);
    account.release((before - owners.size()) * RESERVED_CHUNK_BYTES);
  }
}
