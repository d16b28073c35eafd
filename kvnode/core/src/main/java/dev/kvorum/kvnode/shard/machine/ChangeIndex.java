package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Which keys were changed last, in the order of their versions, for watches ({@link ChangeReader})
 * and incremental backups ({@code IncrementRows}). {@link HistoryKeeps} says what else it has.
 *
 * <p>The rows of version 0 are {@link Watermark}s: each holds from the hash in its key up to that
 * of the next one. They move with the keys when shards split and merge. One watermark for the whole
 * shard would not do: the versions of two shards that merge are unrelated, and the higher watermark
 * would end the watches of the other one's keys.
 */
public final class ChangeIndex implements ShardTable {

  /** Above this number older rows of a shard are removed, whatever their age. */
  static final int ROWS_MAX = 1_000_000;

  /** With values, a change takes a version for so many bytes: then that limit bounds the size. */
  private static final int BYTES_PER_VERSION = 256;

  /** How many more there may be until the next removal. */
  private static final int SPARE_ROWS = ROWS_MAX / 100;

  /** Rows are removed in groups: otherwise each write brings a second entry into the log. */
  private static final long SPARE_MILLIS_MAX = 10_000;

  private static final int SPARE_MILLIS_PART = 10;

  /** Rows of other shards that a search for the next removal skips. */
  private static final StepSize SKIPPED_MAX = new StepSize("skipped changes", 10_000, 1);

  private static final byte[] FIRST_ROW = EngineKeys.change(1, 0);

  private final Engine engine;
  private ShardSettings settings = ShardSettings.INITIAL;

  /**
   * No own row comes before it. Only a hint that saves time: engines are slow where much was
   * deleted.
   */
  private byte[] searchFrom = FIRST_ROW;

  /** Of the oldest row, without gaps and reserved versions. */
  private long oldestVersion = Long.MAX_VALUE;

  private volatile long oldestStampMillis = StoredValue.NEVER;
  private volatile long dueMillis = StoredValue.NEVER;

  /** Raised before rows are removed: a reader that looks at it afterwards misses no removal. */
  private volatile NavigableMap<Long, Watermark> watermarks = new TreeMap<>();

  /** Of the current batch. */
  private List<IndexedChange> changes = new ArrayList<>();

  private long reservedInBatch;

  ChangeIndex(Engine engine) {
    this.engine = engine;
  }

  void configure(ShardSettings current) {
    settings = current;
  }

  @Override
  public void reload(Engine engine, HashRange own) {
    searchFrom = FIRST_ROW;
    try (View view = engine.view()) {
      watermarks = watermarks(view);
    }
  }

  /** By the first hash for which each holds. Any thread; not to be changed. */
  NavigableMap<Long, Watermark> watermarks() {
    return watermarks;
  }

  /** The stamp at which rows are to be removed, or an earlier one. Any thread. */
  long dueMillis() {
    return dueMillis;
  }

  /** The stamp of the oldest row; {@link StoredValue#NEVER} if there is none. Any thread. */
  long oldestStampMillis() {
    return oldestStampMillis;
  }

  boolean keeps(HistoryKeeps wanted) {
    return settings.keeps(wanted);
  }

  /** How many versions a change takes whose key and value have so many bytes. */
  int versionsFor(int bytes) {
    return keeps(HistoryKeeps.VALUES) ? Math.max(1, Math.ceilDiv(bytes, BYTES_PER_VERSION)) : 1;
  }

  /** A prepare has taken versions that no row will have. They don't count towards the limit. */
  void countReserved(long count) {
    if (keeps(HistoryKeeps.KEYS)) {
      reservedInBatch += count;
      oldestVersion += oldestVersion == Long.MAX_VALUE ? 0 : count;
    }
  }

  /** Called at the end of a batch. */
  void writeReserved(HashRange own, Batch batch) {
    if (reservedInBatch > 0) {
      NavigableMap<Long, Watermark> next = new TreeMap<>(watermarks);
      next.subMap(own.from(), own.to()).replaceAll((_, each) -> each.plusReserved(reservedInBatch));
      reservedInBatch = 0;
      setWatermarks(next, batch);
    }
  }

  /** The change for a put, with its value if that is kept. */
  ChangedRow.Put putOf(byte[] value, OptionalLong reserved) {
    return new ChangedRow.Put(
        reserved, keeps(HistoryKeeps.VALUES) ? Optional.of(value) : Optional.empty());
  }

  /** Adds a row if changes are kept. */
  void add(ChangedRow row, long version, Batch batch) {
    if (!keeps(HistoryKeeps.KEYS)) {
      return;
    }
    var change = new IndexedChange(version, PartitionKey.hash(row.key()), row);
    row.largeValue()
        .ifPresent(value -> batch.put(EngineKeys.changedValue(version, change.hash()), value));
    long nowMillis = row.stampMillis();
    if (nowMillis < oldestStampMillis) {
      oldestStampMillis = nowMillis;
    }
    changes.add(change);
    batch.put(EngineKeys.change(version, change.hash()), change.row().encode());
    oldestVersion = Math.min(oldestVersion, version);
    dueMillis = Math.min(dueMillis, isTooLarge(version) ? nowMillis : dueMillis(nowMillis));
  }

  /**
   * The engine has the current batch. Called before the new version is published: then who reads
   * that finds all changes up to it.
   *
   * @return the keys that have changed
   */
  List<byte[]> publish() {
    if (changes.isEmpty()) {
      return List.of();
    }
    List<IndexedChange> published = changes;
    changes = new ArrayList<>();
    return published.stream().map(change -> change.row().key()).toList();
  }

  private boolean isTooLarge(long version) {
    return version - oldestVersion > ROWS_MAX + SPARE_ROWS;
  }

  private long dueMillis(long stampMillis) {
    long historyMillis = settings.historyMillis();
    return stampMillis
        + historyMillis
        + Math.min(historyMillis / SPARE_MILLIS_PART, SPARE_MILLIS_MAX);
  }

  /** From this version on changes are kept. */
  void begin(HashRange own, long version, Batch batch) {
    watermarks.subMap(own.from(), own.to()).keySet().stream()
        .map(from -> EngineKeys.change(0, from))
        .forEach(batch::delete);
    put(own.from(), Watermark.after(version), batch);
  }

  /** Gives the child's hashes a watermark of their own. */
  @Override
  public void split(HashRange kept, HashRange child, Batch batch) {
    var below = watermarks.floorEntry(child.from());
    if (below != null) {
      put(child.from(), below.getValue(), batch);
    }
  }

  @Override
  public void absorb(Merge merge, Batch batch) {
    long version = merge.merged().version();
    jump(merge.receiver().range(), merge.receiver().counters().version(), version, batch);
    merge
        .ofDonor(ChangeIndex.class)
        .jump(merge.donor().range(), merge.donor().counters().version(), version, batch);
  }

  /**
   * The next change of some hashes has a version far above that of the last one: writes this to
   * their watermarks.
   *
   * @param batch of the shard that has the hashes from now on
   */
  void jump(HashRange own, long from, long to, Batch batch) {
    watermarks
        .subMap(own.from(), own.to())
        .forEach((hash, watermark) -> put(hash, watermark.withGap(from, to), batch));
  }

  /**
   * Removes rows that are too old or too many, and raises the watermarks. Rows of keys that another
   * shard owns are skipped: its replica may still copy them from here.
   *
   * @param version of the shard
   * @param rowsMax the others wait for the next command
   */
  void trim(HashRange own, long version, long nowMillis, int rowsMax, Batch batch) {
    if (dueMillis == StoredValue.NEVER) {
      return; // there are no own rows
    }
    NavigableMap<Long, Watermark> raised = new TreeMap<>(watermarks);
    try (View view = engine.view();
        Cursor rows = rows(view)) {
      for (int removed = 0; removed < rowsMax && rows.hasNext(); ) {
        KeyValue row = rows.next();
        int hash = EngineKeys.hashOfChange(row.key());
        if (!own.contains(hash)) {
          continue;
        }
        searchFrom = row.key();
        long changed = EngineKeys.versionOfChange(row.key());
        var watermark = of(raised, hash, own);
        Watermark next = without(row, watermark.getValue());
        boolean isOld = ChangedRow.stampOf(row.value()) + settings.historyMillis() <= nowMillis;
        if (!isOld && next.counted(changed) > version - ROWS_MAX) {
          break;
        }
        batch.delete(row.key());
        if (ChangedRow.hasValueRow(row.value())) {
          batch.delete(EngineKeys.changedValue(changed, hash));
        }
        removed++;
        raised.put(watermark.getKey(), next);
      }
    }
    setWatermarks(raised, batch);
  }

  private void setWatermarks(NavigableMap<Long, Watermark> next, Batch batch) {
    next.forEach(
        (from, watermark) -> {
          if (!watermark.equals(watermarks.get(from))) {
            put(from, watermark, batch);
          }
        });
    watermarks = next;
  }

  private Watermark without(KeyValue row, Watermark watermark) {
    return watermark.raisedTo(
        EngineKeys.versionOfChange(row.key()),
        () -> versionsFor(ChangedRow.decode(row.value()).bytes() + largeValueBytes(row)));
  }

  private int largeValueBytes(KeyValue row) {
    if (!ChangedRow.hasValueRow(row.value())) {
      return 0;
    }
    byte[] key =
        EngineKeys.changedValue(
            EngineKeys.versionOfChange(row.key()), EngineKeys.hashOfChange(row.key()));
    return engine.get(key).map(value -> value.length).orElse(0);
  }

  /** Finds out when rows are to be removed next. */
  void findDue(HashRange own, long version, long nowMillis) {
    oldestVersion = Long.MAX_VALUE;
    dueMillis = StoredValue.NEVER;
    int skippedMax = SKIPPED_MAX.get();
    try (View view = engine.view();
        Cursor rows = rows(view)) {
      for (int skipped = 0; rows.hasNext(); skipped++) {
        KeyValue row = rows.next();
        int hash = EngineKeys.hashOfChange(row.key());
        if (skipped == skippedMax || own.contains(hash)) {
          searchFrom = row.key();
          oldestVersion =
              without(row, of(watermarks, hash, own).getValue())
                  .counted(EngineKeys.versionOfChange(row.key()));
          oldestStampMillis = ChangedRow.stampOf(row.value());
          dueMillis = isTooLarge(version) ? nowMillis : dueMillis(oldestStampMillis);
          return;
        }
      }
    }
    oldestStampMillis = StoredValue.NEVER;
  }

  /** The shard serves nothing, so nothing is removed. */
  void pause() {
    dueMillis = StoredValue.NEVER;
  }

  private static Map.Entry<Long, Watermark> of(
      NavigableMap<Long, Watermark> watermarks, int hash, HashRange own) {
    var below = watermarks.floorEntry(Integer.toUnsignedLong(hash));
    return below == null ? Map.entry(own.from(), Watermark.after(0)) : below;
  }

  private Cursor rows(View view) {
    return view.scan(new KeyRange(searchFrom, EngineKeys.ALL_CHANGES.end()), Direction.FORWARD);
  }

  /** By the first hash for which each holds. */
  public static NavigableMap<Long, Watermark> watermarks(View view) {
    NavigableMap<Long, Watermark> watermarks = new TreeMap<>();
    var rows = new KeyRange(EngineKeys.change(0, 0), FIRST_ROW);
    try (Cursor found = view.scan(rows, Direction.FORWARD)) {
      found.forEachRemaining(
          row ->
              watermarks.put(
                  Integer.toUnsignedLong(EngineKeys.hashOfChange(row.key())),
                  Watermark.decode(row.value())));
    }
    return watermarks;
  }

  private static void put(long from, Watermark watermark, Batch batch) {
    batch.put(EngineKeys.change(0, from), watermark.encode());
  }
}
