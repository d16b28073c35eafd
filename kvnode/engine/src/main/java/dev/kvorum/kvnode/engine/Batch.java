package dev.kvorum.kvnode.engine;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Changes that become visible and durable together, with the log index that they bring the engine
 * to.
 *
 * <p>An engine may keep the arrays, so the caller must not change them afterwards.
 */
public final class Batch {

  /** One change of a batch; a later one of the same key wins. */
  public sealed interface Change {
    byte[] key();
  }

  public record Put(byte[] key, byte[] value) implements Change {}

  public record Delete(byte[] key) implements Change {}

  private final List<Change> changes = new ArrayList<>();
  private final BitSet temporary = new BitSet(0);
  private final long appliedIndex;
  private final Warmth warmth;

  /** Whether the changed keys are likely to be read soon. */
  private enum Warmth {
    WARM,
    COLD
  }

  public Batch(long appliedIndex) {
    this(appliedIndex, Warmth.WARM);
  }

  private Batch(long appliedIndex, Warmth warmth) {
    this.appliedIndex = appliedIndex;
    this.warmth = warmth;
  }

  /**
   * A batch of background work: its keys are not expected to be read soon, so caches add no rows
   * for them.
   */
  public static Batch cold(long appliedIndex) {
    return new Batch(appliedIndex, Warmth.COLD);
  }

  public Batch put(byte[] key, byte[] value) {
    return add(new Put(key, value));
  }

  /**
   * Puts a key that <b>doesn't exist</b>, and will likely be deleted within a second. An engine may
   * then write neither change.
   */
  public Batch putTemporary(byte[] key, byte[] value) {
    temporary.set(changes.size());
    return put(key, value);
  }

  /** Whether one of the {@link #changes} comes from {@link #putTemporary}. */
  public boolean isTemporary(int change) {
    return temporary.get(change);
  }

  public Batch delete(byte[] key) {
    return add(new Delete(key));
  }

  public Batch add(Change change) {
    changes.add(change);
    return this;
  }

  public List<Change> changes() {
    return changes;
  }

  public long appliedIndex() {
    return appliedIndex;
  }

  public boolean isCold() {
    return warmth == Warmth.COLD;
  }
}
