package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.ClientLog;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link Mirror}, as its watch reports them. A list goes into a new map, which
 * replaces the old one when it is complete: so readers never see a part of a list.
 */
final class MirrorEntries implements WatchListener {
  private static final int ENTRY_OVERHEAD_BYTES = 128;

  private final long bytesMax;
  private final CountDownLatch listedOrEnded = new CountDownLatch(1);

  /** The map of the readers. */
  private volatile Map<byte[], Entry> shown = newMap();

  /** The map that gets the changes; another one than {@link #shown} during a list. */
  private Map<byte[], Entry> written = newMap();

  private long writtenBytes;

  /** The most that a list has brought so far. */
  private volatile long progressBytes;

  private volatile @Nullable Throwable endedBy;

  MirrorEntries(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  private static Map<byte[], Entry> newMap() {
    return new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
  }

  /** Throws if the mirror has ended. */
  Map<byte[], Entry> current() {
    Map<byte[], Entry> map = shown; // first: end() empties it after it has set endedBy
    Throwable cause = endedBy;
    if (cause != null) {
      throw new IllegalStateException("the mirror has ended: " + cause.getMessage(), cause);
    }
    return map;
  }

  /** Waits for the first list, as long as it grows within each timeout. */
  void awaitListed(Duration timeout) {
    try {
      for (long seen = 0; !listedOrEnded.await(timeout.toNanos(), TimeUnit.NANOSECONDS); ) {
        if (seen == progressBytes) {
          throw notDone("the list of its keys has stopped");
        }
        seen = progressBytes;
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw notDone("the thread is interrupted");
    }
    if (endedBy instanceof KvorumException failure) {
      throw failure;
    }
    current();
  }

  private static NotDoneException notDone(String reason) {
    return new NotDoneException("the mirror", new CallFailedException(reason));
  }

  @Override
  public synchronized void onChange(Change change) {
    byte[] key = change.keyBytes();
    Entry next = change.entry().orElse(null);
    Entry former = next == null ? written.remove(key) : written.put(key, next);
    writtenBytes += bytesOf(next) - bytesOf(former);
    progressBytes = Math.max(progressBytes, writtenBytes);
    if (writtenBytes > bytesMax) {
      throw notDone("its entries take more than its limit of " + bytesMax + " bytes");
    }
  }

  private static long bytesOf(@Nullable Entry entry) {
    return entry == null ? 0 : entry.bytes() + ENTRY_OVERHEAD_BYTES;
  }

  @Override
  public synchronized void onListed() {
    shown = written;
    listedOrEnded.countDown();
  }

  @Override
  public synchronized void onReset() {
    written = newMap();
    writtenBytes = 0;
  }

  @Override
  public void onError(Throwable cause) {
    if (listedOrEnded.getCount() == 0) { // else the caller gets it
      ClientLog.warn("A mirror has ended", cause);
    }
    end(cause);
  }

  /** The first cause stays. */
  synchronized void end(Throwable cause) {
    if (endedBy == null) {
      endedBy = cause;
    }
    onReset();
    onListed();
  }
}
