package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The keys and versions that a leaderless replica has stored lately, in their order. Other replicas
 * read it to find the writes that they lack. The entries are in memory. After a start it has those
 * that were {@link #save saved}, and those that the replica applies again from its log.
 * Thread-safe.
 */
public final class KeyJournal {

  private static final StepSize PAGE_CHUNKS_MAX =
      new StepSize("chunks of a page of a journal", 16, 1);

  /** Some seconds of writes: the other replicas have read the earlier ones. */
  private static final StepSize SAVED_CHUNKS_MAX =
      new StepSize("saved chunks of a journal", 128, 1);

  private final JournalMemory memory;

  /** By the count of their beginning. Invariant: they have no gap, and reach the journal's end. */
  private final NavigableMap<Long, Chunk> chunks = new TreeMap<>();

  private volatile JournalState state = new JournalState(JournalPosition.EMPTY, Map.of());

  private record Chunk(JournalPosition begin, ByteBuffer bytes) {

    /** The entries so far, which can be read without the lock. */
    Chunk written() {
      return new Chunk(begin, bytes.duplicate().flip().order(ByteOrder.LITTLE_ENDIAN));
    }

    List<JournalEntry> read() {
      List<JournalEntry> entries = new ArrayList<>();
      while (bytes.hasRemaining()) {
        entries.add(JournalEntry.decode(bytes));
      }
      return entries;
    }
  }

  /**
   * @param entries the first ones after a position; none only at the end
   * @param end of the whole journal
   */
  public record Page(List<JournalEntry> entries, JournalPosition end) {}

  KeyJournal(JournalMemory memory) {
    this.memory = memory;
  }

  /** The engine has all entries up to its end. */
  public JournalState state() {
    return state;
  }

  /** Empty if entries after the position were dropped, or it isn't one of this journal. */
  public Optional<Page> after(JournalPosition position) {
    JournalPosition end;
    List<Chunk> page;
    synchronized (memory) {
      end = state.end();
      Long first = chunks.floorKey(position.count());
      page =
          first == null
              ? List.of()
              : written(chunks.tailMap(first).values(), PAGE_CHUNKS_MAX.get());
    }
    JournalPosition begin = page.isEmpty() ? end : page.getFirst().begin();
    List<JournalEntry> entries = read(page).toList();
    int skipped = Math.clamp(position.count() - begin.count(), 0, entries.size());
    return begin.after(entries.subList(0, skipped)).equals(position)
        ? Optional.of(new Page(entries.subList(skipped, entries.size()), end))
        : Optional.empty();
  }

  /** The sorted fingerprints of the newest entries, from about a position on. */
  public long[] fingerprintsSince(JournalPosition position, int chunksMax) {
    List<Chunk> newest;
    synchronized (memory) {
      Long first = chunks.floorKey(position.count());
      newest = newest(first == null ? chunks : chunks.tailMap(first, true), chunksMax);
    }
    return read(newest).mapToLong(JournalEntry::fingerprint).sorted().toArray();
  }

  /**
   * Stores the newest entries in the replica's engine, after its last batch. Otherwise RocksDB
   * flushes when it is closed, no entry is applied again, and the other replicas sweep after each
   * restart under load.
   */
  public void save(Engine engine) {
    List<Chunk> newest;
    synchronized (memory) {
      newest = newest(chunks, SAVED_CHUNKS_MAX.get());
    }
    if (!newest.isEmpty() && engine.get(EngineKeys.JOURNAL).isPresent() && engine.hasRoom()) {
      var stored =
          new StoredJournal(newest.getFirst().begin(), read(newest).toList(), state.followed());
      var batch = new Batch(engine.appliedIndex());
      batch.put(EngineKeys.JOURNAL, stored.encode());
      engine.apply(batch);
    }
  }

  private static List<Chunk> newest(NavigableMap<Long, Chunk> chunks, int chunksMax) {
    return written(chunks.reversed().values(), chunksMax).reversed();
  }

  private static List<Chunk> written(Collection<Chunk> chunks, int chunksMax) {
    return chunks.stream().limit(chunksMax).map(Chunk::written).toList();
  }

  private static Stream<JournalEntry> read(List<Chunk> written) {
    return written.stream().flatMap(chunk -> chunk.read().stream());
  }

  /** Adds entries that the engine has applied. */
  void append(List<JournalEntry> entries, Map<Long, JournalPosition> followed) {
    synchronized (memory) {
      JournalPosition position = state.end();
      for (JournalEntry entry : entries) {
        append(entry, position);
        position = position.after(entry);
      }
      state = new JournalState(position, followed);
    }
  }

  private void append(JournalEntry entry, JournalPosition position) {
    Map.Entry<Long, Chunk> last = chunks.lastEntry();
    if (last != null && last.getValue().bytes().remaining() >= entry.bytes()) {
      entry.encode(last.getValue().bytes());
    } else if (entry.bytes() <= JournalMemory.CHUNK_BYTES && memory.reserveChunk(this)) {
      var bytes = ByteBuffer.allocate(JournalMemory.CHUNK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      entry.encode(bytes);
      chunks.put(position.count(), new Chunk(position, bytes));
    } else {
      clear();
    }
  }

  /** Begins anew, as the engine was opened or replaced. */
  void reset(StoredJournal stored) {
    synchronized (memory) {
      clear();
      state = new JournalState(stored.begin(), stored.followed());
      append(stored.entries(), stored.followed());
    }
  }

  /** Drops all entries, and returns their memory. */
  public void clear() {
    synchronized (memory) {
      chunks.clear();
      memory.releaseChunks(this);
    }
  }

  void dropOldestChunk() {
    chunks.pollFirstEntry();
  }
}
