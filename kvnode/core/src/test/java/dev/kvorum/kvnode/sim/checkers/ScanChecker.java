package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.BatchClient;
import dev.kvorum.kvnode.sim.clients.CutClient;
import dev.kvorum.kvnode.sim.clients.LifetimeClient;
import dev.kvorum.kvnode.sim.clients.LockClient;
import dev.kvorum.kvnode.sim.clients.RangeKeys;
import dev.kvorum.kvnode.sim.clients.RenewingClient;
import dev.kvorum.kvnode.sim.clients.SimClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks a scan through several pages. Keys are in order and never come twice, a key that doesn't
 * change meanwhile comes exactly once, and each page shows each shard as of one moment.
 */
public final class ScanChecker {

  private final KeyHistory keyHistory;
  private final List<String> keys;
  private final Direction direction;
  private final Map<String, Optional<KeyChanges.Change>> initialChanges = new HashMap<>();
  private final List<String> keysSeen = new ArrayList<>();
  private final Map<String, Long> versions = new HashMap<>();

  /**
   * @param keys all possible keys in the range
   */
  public ScanChecker(KeyHistory ledger, List<String> keys, Direction direction) {
    this.keyHistory = ledger;
    this.keys = keys;
    this.direction = direction;
    keys.forEach(key -> initialChanges.put(key, latest(key)));
  }

  public List<String> keysIn(KeyRange range) {
    return keys.stream().filter(key -> range.contains(SimClient.bytes(key))).toList();
  }

  /**
   * @param told the keys that the page covers, grouped by shard; those without a row are missing
   */
  public void page(List<ScanResult.Row> rows, Collection<List<String>> told) {
    for (ScanResult.Row row : rows) {
      if (LockClient.isLock(row.key())
          || RangeKeys.has(row.key())
          || LifetimeClient.isOwnKey(row.key())
          || BatchClient.isCounter(row.key())
          || WriterHistory.isOwnKey(row.key())
          || CutClient.isOwnKey(row.key())
          || RenewingClient.isOwnKey(row.key())
          || TransactionHistory.isOwnKey(row.key())) {
        continue;
      }
      String key = new String(row.key(), StandardCharsets.UTF_8);
      SimFailure.check(keys.contains(key), "a scan shows what is in its range", key);
      SimFailure.check(
          keysSeen.isEmpty() || order().compare(keysSeen.getLast(), key) < 0,
          "a walk meets keys in order, each once",
          keysSeen,
          key);
      keysSeen.add(key);
      versions.put(key, row.version());
    }
    for (List<String> part : told) {
      keyHistory.showsOneMoment(
          part.stream()
              .collect(Collectors.toMap(key -> key, key -> versions.getOrDefault(key, 0L))));
    }
  }

  /** Checks the scan after its last page. */
  public void end() {
    for (String key : keys) {
      Optional<KeyChanges.Change> now = latest(key);
      if (initialChanges.get(key).equals(now)) {
        long expected =
            now.filter(KeyChanges.Change::present).map(KeyChanges.Change::version).orElse(0L);
        SimFailure.check(
            versions.getOrDefault(key, 0L) == expected,
            "a walk meets what stays as it is",
            key,
            versions.get(key),
            now);
      }
    }
  }

  private Comparator<String> order() {
    return switch (direction) {
      case FORWARD -> Comparator.naturalOrder();
      case REVERSE -> Comparator.reverseOrder();
    };
  }

  private Optional<KeyChanges.Change> latest(String key) {
    return keyHistory.latest(key);
  }
}
