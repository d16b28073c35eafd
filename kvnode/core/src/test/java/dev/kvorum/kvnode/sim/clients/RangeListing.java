package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.KeyChanges.Change;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * One scan of {@link RangeKeys} without values, with or without folders. Checks that names come in
 * order and once, and that an unchanged key or its folder is among them.
 */
public record RangeListing(SimContext context, RangeKeys keys, SplittableRandom random) {

  void run(SimNode node, KeyValueStore store) {
    String prefix = RangeKeys.somePrefix(random);
    String delimiter = random.nextBoolean() ? "/" : "";
    var request =
        new ScanRequest(
            KeyRange.prefix(SimClient.bytes(prefix)),
            random.nextBoolean() ? Direction.FORWARD : Direction.REVERSE,
            Consistency.LINEARIZABLE,
            random.nextInt(1, 5),
            random.nextInt(1, 100),
            new Projection(Projection.Content.SIZES, prefix.length(), SimClient.bytes(delimiter)));
    Map<String, Change> before = keys.presentIn(request.range());
    List<String> names = new ArrayList<>();
    for (Optional<KeyRange> rest = Optional.of(request.range()); rest.isPresent(); ) {
      long until = node.clock().nanos() + SimClient.DEADLINE_NANOS;
      if (!(store.scan(ClusterState.DEFAULT_KEYSPACE, request.within(rest.get()), until)
          instanceof ScanResult.Page page)) {
        return;
      }
      page.rows().forEach(row -> names.add(name(checked(row), prefix, delimiter)));
      rest = page.more();
    }
    List<String> sorted = names.stream().distinct().sorted().toList();
    SimFailure.check(
        names.equals(request.direction() == Direction.FORWARD ? sorted : sorted.reversed()),
        "a listing has its names in order, each once",
        names);
    for (String key : keys.unchangedSince(before)) {
      SimFailure.check(
          names.contains(name(key, prefix, delimiter)),
          "a listing has an unchanged key",
          key,
          names);
    }
    context.totals().count("listings to the end");
  }

  private String checked(ScanResult.Row row) {
    String key = RangeKeys.text(row.key());
    SimFailure.check(
        row.value().length == 0
            && row.valueBytes() == RangeKeys.valueOf(key).length
            && keys.history().changes(key).contains(new Change(row.version(), true)),
        "a row without its value has the version and size of a write",
        key,
        row.version(),
        row.valueBytes());
    return key;
  }

  /** The key, or its folder. */
  public static String name(String key, String prefix, String delimiter) {
    int at = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
    return at < 0 ? key : key.substring(0, at + delimiter.length());
  }
}
