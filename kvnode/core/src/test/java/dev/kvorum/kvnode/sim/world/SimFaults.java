package dev.kvorum.kvnode.sim.world;

import java.io.IOException;

/** The faults of a {@link SimDisk}. */
public final class SimFaults {

  private static final long NEVER = -1;

  private long writesUntilFailure = NEVER;
  private long forcesUntilFailure = NEVER;
  private long capacityBytes = Long.MAX_VALUE;
  private long logNanos;
  private long backgroundNanos;
  private long nanosPerByte;
  private long snapshotNanos;
  private boolean hasPromptBackground;
  private long operationsUntilPowerCut = NEVER;
  private Honesty honesty = Honesty.HONEST;
  private int hangs;
  private boolean failed;
  private boolean ranOut;

  /** Whether a force really makes data durable. */
  public enum Honesty {
    HONEST,
    /** A force makes durable only what was written before the previous one. */
    LATE,
    /** A force makes nothing durable. */
    LYING
  }

  /** A write fails after this many others, maybe after a part of it was written. */
  public void failWriteAfter(long writes) {
    writesUntilFailure = writes;
  }

  /**
   * A force fails after this many others. Its data stays readable and counts as clean, but a crash
   * loses it.
   */
  public void failForceAfter(long forces) {
    forcesUntilFailure = forces;
  }

  /** Limits the size of the disk: writes that need more fail. */
  public void limitCapacity(long bytes) {
    capacityBytes = bytes;
  }

  /**
   * Forces of the log take up to this much longer. {@link SimProcess} adds the delay, not the disk.
   */
  public void slowLog(long nanos) {
    logNanos = nanos;
  }

  /** The log and the background tasks get no further, until {@link #endHang}. */
  public void hang() {
    hangs++;
  }

  public void endHang() {
    hangs--;
  }

  boolean hangs() {
    return hangs > 0;
  }

  /** Background tasks take this much longer. */
  public void slowBackground(long nanos) {
    backgroundNanos = nanos;
  }

  /** Snapshots, splits, merges and deletions take so long for each of their bytes. */
  public void pretendSize(long nanos) {
    nanosPerByte = nanos;
  }

  /** No background task takes longer than 10 ms. Otherwise one in ten takes up to 500 ms. */
  public void promptBackground() {
    hasPromptBackground = true;
  }

  /** An operation throws {@link PowerCut} after this many others. */
  public void cutPowerAfter(long operations) {
    operationsUntilPowerCut = operations;
  }

  public void honesty(Honesty next) {
    honesty = next;
  }

  /**
   * Whether an injected failure has happened since {@link #repair}, after which the process may
   * end.
   */
  public boolean failed() {
    return failed;
  }

  /** Whether a write found no space since {@link #repair}, after which the process may end, too. */
  public boolean ranOut() {
    return ranOut;
  }

  /** Cancels planned failures and power cuts. */
  public void cancel() {
    writesUntilFailure = NEVER;
    forcesUntilFailure = NEVER;
    operationsUntilPowerCut = NEVER;
  }

  /** As {@link #cancel}, and forgets those that have happened. */
  public void repair() {
    cancel();
    failed = false;
    ranOut = false;
  }

  Honesty honesty() {
    return honesty;
  }

  long logNanos() {
    return logNanos;
  }

  long backgroundNanos() {
    return backgroundNanos;
  }

  /** Each check and each installation of a snapshot takes so much longer. */
  public void slowSnapshots(long nanos) {
    snapshotNanos = nanos;
  }

  long snapshotNanos() {
    return snapshotNanos;
  }

  long nanosPerByte() {
    return nanosPerByte;
  }

  boolean hasPromptBackground() {
    return hasPromptBackground;
  }

  long capacityBytes() {
    return capacityBytes;
  }

  void ranOutOfRoom() throws IOException {
    ranOut = true;
    throw new IOException("No space left on device (simulated)");
  }

  void beforeOperation() {
    if (operationsUntilPowerCut != NEVER && operationsUntilPowerCut-- == 0) {
      throw new PowerCut();
    }
  }

  void beforeWrite() throws IOException {
    beforeOperation();
    if (writesUntilFailure != NEVER && writesUntilFailure-- == 0) {
      failed = true;
      throw new IOException("Input/output error (injected into a write)");
    }
  }

  void beforeForce() throws IOException {
    beforeOperation();
    if (forcesUntilFailure != NEVER && forcesUntilFailure-- == 0) {
      failed = true;
      throw new IOException("Input/output error (injected into a force)");
    }
  }
}
