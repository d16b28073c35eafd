package dev.kvorum.operator.live;

import dev.kvorum.operator.live.FakeNodes.Answer;
import java.util.Map;
import java.util.TreeMap;

/** The cluster's records of restores, each of one keyspace {@code orders} with 90 rows. */
final class FakeRestores {

  private final Map<String, String> records = new TreeMap<>();
  private long updatedAtMillis = 60_000;

  synchronized void loading(String name, String backup, int rowsLoaded) {
    record(name, backup, "running", "loading", rowsLoaded);
  }

  synchronized void refused(String name, String backup) {
    record(name, backup, "failed", "pending", 0);
  }

  synchronized void completed(String name, String backup) {
    record(name, backup, "completed", "restored", 90);
  }

  synchronized void completedNow(String name, String backup) {
    updatedAtMillis = System.currentTimeMillis();
    completed(name, backup);
  }

  private void record(String name, String backup, String phase, String keyspacePhase, int loaded) {
    records.put(
        name + " " + backup,
        """
        {"name":"%s","backup":"%s","phase":"%s","startedAtMillis":0,"updatedAtMillis":%d,
         "keyspaces":[{"name":"orders","phase":"%s","rows":90,"rowsLoaded":%d}]}
        """
            .formatted(name, backup, phase, updatedAtMillis, keyspacePhase, loaded));
  }

  synchronized Answer answer() {
    return new Answer(200, "{\"restores\":[" + String.join(",", records.values()) + "]}");
  }
}
