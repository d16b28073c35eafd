package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that a watch of all changes, less its repeats, has each change of a key in their order.
 */
public final class ChangeSequences {
  private final SimContext context;

  /** The changes of each key since the watch last began with a list, by ETag. */
  private final Map<String, NavigableMap<Long, KeyChange>> told = new HashMap<>();

  /** Values that cuts had. They also cover transactions, which {@link KeyChanges} doesn't. */
  private final List<BackupRow> samples = new ArrayList<>();

  public ChangeSequences(SimContext context) {
    this.context = context;
  }

  public void beginAnew() {
    checkSamples();
    told.clear();
  }

  /** False for a repeat. */
  public boolean isNew(String key, KeyChange change) {
    NavigableMap<Long, KeyChange> ofKey = told.computeIfAbsent(key, _ -> new TreeMap<>());
    if (!ofKey.isEmpty()) {
      if (change.etag() <= ofKey.lastKey()) {
        context.totals().count("repeated changes dropped");
        return false;
      }
      checkFollows(key, ofKey.lastEntry().getValue(), change);
    }
    ofKey.put(change.etag(), change);
    return true;
  }

  private void checkFollows(String key, KeyChange last, KeyChange change) {
    SimFailure.check(
        change.type() == KeyChange.Type.PUT || last.type() == KeyChange.Type.PUT,
        "only a key that is there is removed",
        key,
        last.etag(),
        change.etag());
    Optional<KeyChanges.Change> next =
        context.history().keys().changes(key).stream()
            .filter(each -> each.version() > last.etag())
            .findFirst();
    if (next.isEmpty()) {
      return;
    }
    SimFailure.check(
        change.type() == KeyChange.Type.EXPIRE
            ? change.etag() < next.get().version()
            : next.get()
                .equals(new KeyChanges.Change(change.etag(), change.type() == KeyChange.Type.PUT)),
        "a watch of all changes skips none",
        key,
        last.etag(),
        change.etag(),
        next.get());
    context.totals().count("changes in sequence");
  }

  public void cutHas(List<BackupRow> rows) {
    samples.addAll(rows);
  }

  public void checkSamples() {
    for (BackupRow row : samples) {
      String key = new String(row.key(), StandardCharsets.UTF_8);
      NavigableMap<Long, KeyChange> ofKey = told.getOrDefault(key, new TreeMap<>());
      if (ofKey.floorKey(row.version()) != null && ofKey.ceilingKey(row.version()) != null) {
        KeyChange put = ofKey.get(row.version());
        SimFailure.check(
            put != null && Arrays.equals(put.value(), row.value()),
            "a watch of all changes has each value that a cut has",
            key,
            row.version());
      }
    }
  }
}
