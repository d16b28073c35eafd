package dev.kvorum.kvnode.http.usage;

import dev.kvorum.client.admin.TopInfo;
import dev.kvorum.client.admin.TopInfo.KeyRow;
import dev.kvorum.client.admin.TopInfo.Row;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Adds up the rows of several periods or nodes. */
final class UsageSum {
  private static final int KEYS_MAX = 50;

  private final Map<String, Row> users = new TreeMap<>();
  private final Map<String, Row> keyspaces = new TreeMap<>();
  private final Map<String, KeyRow> keys = new TreeMap<>();

  void add(TopInfo report) {
    report.users().forEach(this::addUser);
    report.keyspaces().forEach(this::addKeyspace);
    report.keys().forEach(this::addKey);
  }

  void addUser(Row row) {
    users.merge(row.name(), row, UsageSum::plus);
  }

  void addKeyspace(Row row) {
    keyspaces.merge(row.name(), row, UsageSum::plus);
  }

  void addKey(KeyRow row) {
    keys.merge(
        row.keyspace() + "/" + row.key64().orElseThrow(),
        row,
        (one, other) ->
            new KeyRow(one.keyspace(), one.key(), one.key64(), one.counts().plus(other.counts())));
  }

  /** All users and keyspaces, and the busiest keys. */
  TopInfo report(int seconds, List<String> missingNodes) {
    List<KeyRow> busiest =
        keys.values().stream()
            .sorted(Comparator.comparingLong(row -> -HotKeys.weight(row.counts())))
            .limit(KEYS_MAX)
            .toList();
    return new TopInfo(
        seconds,
        List.copyOf(users.values()),
        List.copyOf(keyspaces.values()),
        busiest,
        missingNodes);
  }

  private static Row plus(Row one, Row other) {
    return new Row(
        one.name(),
        one.counts().plus(other.counts()),
        plus(one.holds(), other.holds()),
        plus(one.refusalsByLimit(), other.refusalsByLimit()));
  }

  private static Map<String, Long> plus(Map<String, Long> one, Map<String, Long> other) {
    Map<String, Long> sum = new TreeMap<>(one);
    other.forEach((name, amount) -> sum.merge(name, amount, Long::sum));
    return sum;
  }
}
