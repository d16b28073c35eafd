package dev.kvorum.kvnode.engine;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.zip.CRC32C;

/**
 * A Bloom filter that grows by stages: it may take an unknown key for a known one, but never the
 * other way round. A key has its bits in one word, so a lookup costs one access for each stage. One
 * thread at a time adds, and any thread asks.
 */
final class KeyFilter {

  private static final int FIRST_STAGE_WORDS = 16;
  private static final int GROWTH = 4;

  /** With these two, a full stage mistakes about one key in four hundred. */
  private static final int KEYS_PER_WORD = 3;

  private static final int BITS_PER_KEY = 5;

  /** The number of bits of a hash that choose one bit of a word. */
  private static final int BIT_CHOICE = 6;

  /** The number of words of each is a power of two. Keys are added to the last. */
  private volatile AtomicLongArray[] stages = {};

  private long room;

  boolean mayContain(byte[] key) {
    return mayContain(hash(key));
  }

  /** Whether {@link #grow} must come before the next {@link #add}. */
  boolean isFull() {
    return room == 0;
  }

  /** The heap that {@link #grow} takes. */
  long nextStageBytes() {
    return (long) Long.BYTES * nextStageWords();
  }

  void grow() {
    AtomicLongArray[] more = Arrays.copyOf(stages, stages.length + 1);
    more[stages.length] = new AtomicLongArray(nextStageWords());
    room = (long) KEYS_PER_WORD * nextStageWords();
    stages = more;
  }

  void add(byte[] key) {
    long hash = hash(key);
    if (mayContain(hash)) {
      return;
    }
    AtomicLongArray last = stages[stages.length - 1];
    int word = wordOf(hash, last);
    last.setRelease(word, last.getPlain(word) | bitsOf(hash));
    room--;
  }

  private int nextStageWords() {
    return stages.length == 0 ? FIRST_STAGE_WORDS : GROWTH * stages[stages.length - 1].length();
  }

  private boolean mayContain(long hash) {
    long bits = bitsOf(hash);
    for (AtomicLongArray stage : stages) {
      if ((stage.get(wordOf(hash, stage)) & bits) == bits) {
        return true;
      }
    }
    return false;
  }

  private static int wordOf(long hash, AtomicLongArray stage) {
    return (int) (hash >>> Integer.SIZE) & stage.length() - 1;
  }

  private static long bitsOf(long hash) {
    long bits = 0;
    for (int i = 0; i < BITS_PER_KEY; i++) {
      bits |= 1L << (hash >>> i * BIT_CHOICE);
    }
    return bits;
  }

  /** The multiplications spread the checksum's 32 bits over all 64. */
  private static long hash(byte[] key) {
    var checksum = new CRC32C();
    checksum.update(key);
    long hash = checksum.getValue() * 0x9e3779b97f4a7c15L;
    hash = (hash ^ hash >>> Integer.SIZE) * 0x9e3779b97f4a7c15L;
    return hash ^ hash >>> Integer.SIZE;
  }
}
