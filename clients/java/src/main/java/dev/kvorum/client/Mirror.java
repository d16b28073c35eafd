package dev.kvorum.client;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A copy in memory of the keys with a prefix, which follows the store: see {@link Keyspace#mirror}.
 * Reads don't block, and send nothing. Thread-safe.
 *
 * <p>The copy lags a little, and while no node can be reached it keeps the last state. It is no
 * snapshot: the writes of an atomic batch appear one by one. Entries have no TTL, but leave when
 * they expire.
 *
 * <p>It holds all keys and values with the prefix, up to its limit of bytes, and a second copy
 * while it lists them again after a long outage. If they outgrow it, or its watch ends with an
 * error, or it is closed, each read throws {@link IllegalStateException} with the reason.
 */
public final class Mirror implements AutoCloseable {
  /** The default limit, 64 MiB. An entry counts as its key, its value and 128 bytes. */
  public static final long DEFAULT_LIMIT_BYTES = 64 << 20;

  private final MirrorEntries entries;
  private final KeyspaceCalls calls;
  private final Watch watch;
  private final Runnable closeAction = this::close;

  private Mirror(KeyspaceCalls calls, MirrorEntries entries, Watch watch) {
    this.calls = calls;
    this.entries = entries;
    this.watch = watch;
  }

  static Mirror begin(KeyspaceCalls calls, byte[] prefix, long bytesMax) {
    var entries = new MirrorEntries(bytesMax);
    var mirror =
        new Mirror(
            calls,
            entries,
            Watch.begin(calls, new WatchRequest(prefix, From.START, false), entries));
    try {
      if (!calls.transport().onClose(mirror.closeAction)) {
        mirror.close();
      }
      entries.awaitListed(calls.settings().timeout());
      return mirror;
    } catch (RuntimeException failed) {
      mirror.close();
      throw failed;
    }
  }

  /**
   * Returns the entry of a key; empty if there is none.
   *
   * @param key with its prefix
   */
  public Optional<Entry> get(String key) {
    return get(Operation.utf8(key));
  }

  /** As {@link #get(String)}. */
  public Optional<Entry> get(byte[] key) {
    return Optional.ofNullable(entries.current().get(key));
  }

  /** Returns a copy of all entries, in the order of their keys. */
  public List<Entry> entries() {
    return List.copyOf(entries.current().values());
  }

  /** Returns a copy of all keys and values as text, in the order of the keys. */
  public Map<String, String> toMap() {
    Map<String, String> texts = new LinkedHashMap<>();
    entries.current().values().forEach(entry -> texts.put(entry.key(), entry.text()));
    return Collections.unmodifiableMap(texts);
  }

  /** Ends its watch, and frees its memory. */
  @Override
  public void close() {
    calls.transport().forget(closeAction);
    watch.close();
    entries.end(new IllegalStateException("the mirror is closed"));
  }
}
