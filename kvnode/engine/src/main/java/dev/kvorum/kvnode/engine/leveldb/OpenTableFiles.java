package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.MemoryShare;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.iq80.leveldb.env.RandomInputFile;

/**
 * Limits the open files of all databases together. The library keeps the index and the filter of
 * each on the heap, 1 to 5 % of its size. Thread-safe.
 */
final class OpenTableFiles {

  /** The file's channel and the library's objects for it. */
  private static final int FILE_OVERHEAD_BYTES = 1024;

  private final MemoryShare memory;
  private final int filesMax;
  private final int keptReads;
  private final SequencedSet<OpenFile> oldestFirst = new LinkedHashSet<>();
  private long bytes;

  /**
   * @param keptReads the library keeps what it gets by so many first reads of a file
   */
  OpenTableFiles(MemoryShare memory, int filesMax, int keptReads) {
    this.memory = memory;
    this.filesMax = filesMax;
    this.keptReads = keptReads;
  }

  /**
   * @param evict makes the library close the file
   */
  RandomInputFile add(RandomInputFile file, Runnable evict) {
    trim();
    var open = new OpenFile(file, evict);
    synchronized (this) {
      oldestFirst.add(open);
      open.count(FILE_OVERHEAD_BYTES);
    }
    return open;
  }

  /** Evicts outside the lock, because the library has locks of its own. */
  void trim() {
    excess().forEach(file -> file.evict.run());
  }

  /** They go to the end of the line, since those that an iterator uses stay open. */
  private synchronized List<OpenFile> excess() {
    List<OpenFile> excess = new ArrayList<>();
    long excessBytes = bytes - memory.limitBytes();
    for (OpenFile file : oldestFirst) {
      if (excessBytes <= 0 && oldestFirst.size() - excess.size() < filesMax) {
        break;
      }
      excess.add(file);
      excessBytes -= file.keptBytes;
    }
    excess.forEach(oldestFirst::addLast);
    return excess;
  }

  private final class OpenFile implements RandomInputFile {
    private final RandomInputFile file;
    private final Runnable evict;
    private long keptBytes;

    /** Only the thread that opens the file changes it. */
    private int reads;

    OpenFile(RandomInputFile file, Runnable evict) {
      this.file = file;
      this.evict = evict;
    }

    @Override
    public long size() {
      return file.size();
    }

    @Override
    public ByteBuffer read(long offset, int length) throws IOException {
      if (reads < keptReads) {
        reads++;
        count(length);
      }
      return file.read(offset, length);
    }

    @Override
    public void close() throws IOException {
      synchronized (OpenTableFiles.this) {
        oldestFirst.remove(this);
        count(-keptBytes);
      }
      file.close();
    }

    private void count(long added) {
      synchronized (OpenTableFiles.this) {
        keptBytes += added;
        bytes += added;
        memory.add(added);
      }
    }
  }
}
