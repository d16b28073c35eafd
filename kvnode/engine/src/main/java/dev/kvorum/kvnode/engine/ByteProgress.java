package dev.kvorum.kvnode.engine;

/**
 * How far some work has come.
 *
 * @param totalBytes an estimate, which grows when the work exceeds it
 */
public record ByteProgress(long doneBytes, long totalBytes) {

  public static final ByteProgress NONE = new ByteProgress(0, 0);

  public ByteProgress {
    totalBytes = Math.max(doneBytes, totalBytes);
  }

  /** Of work that is counted in other units, such as rows of about one size. */
  public static ByteProgress ofShare(long done, long all, long totalBytes) {
    return new ByteProgress(
        done >= all ? totalBytes : (long) ((double) done / all * totalBytes), totalBytes);
  }

  public long leftBytes() {
    return totalBytes - doneBytes;
  }

  public ByteProgress plus(ByteProgress other) {
    return new ByteProgress(doneBytes + other.doneBytes, totalBytes + other.totalBytes);
  }

  public ByteProgress after(long moreBytes) {
    return new ByteProgress(doneBytes + moreBytes, totalBytes);
  }
}
