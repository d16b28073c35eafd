package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.checkers.ScanChecker;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A client's scan through all pages of a range. The history has each page as a read of every key
 * that it covers.
 */
final class ClientScan {

  /** Attempts for one page; after them the scan is given up. */
  private static final int TRIES_MAX = 3;

  private final SimClient client;
  private final ScanChecker walk;

  ClientScan(SimClient client, ScanChecker walk) {
    this.client = client;
    this.walk = walk;
  }

  void begin(ScanRequest request) {
    client.note(
        "walks: "
            + request.direction()
            + " "
            + request.rowsMax()
            + " "
            + request.consistency().getClass().getSimpleName());
    ask(request, 1);
  }

  private void ask(ScanRequest request, int attempt) {
    Optional<SimNode> node = client.pick();
    if (node.isPresent()) {
      new Page(request, attempt, node.get()).begin();
    } else {
      again(request, attempt);
    }
  }

  private void again(ScanRequest request, int attempt) {
    if (attempt < TRIES_MAX) {
      client
          .context()
          .events()
          .after(client.random().nextLong(200 * MILLI), () -> ask(request, attempt + 1));
    } else {
      client.note("gives the walk up");
      client.count("scans given up");
      client.done();
    }
  }

  private final class Page {

    private final ScanRequest request;
    private final int attempt;
    private final SimNode node;
    private final Map<String, Recorder.Call> calls = new TreeMap<>();
    private boolean over;

    Page(ScanRequest request, int attempt, SimNode node) {
      this.request = request;
      this.attempt = attempt;
      this.node = node;
    }

    void begin() {
      walk.keysIn(request.range()).forEach(key -> calls.put(key, client.record(key, Input.get())));
      client.context().events().after(SimClient.TIMEOUT_NANOS, () -> fail("unanswered"));
      node.onDeath(() -> fail("unanswered"));
      node.after(node.shortly(), () -> node.serve(this::scan));
    }

    private void scan(KeyValueStore store) {
      ScanResult page =
          store.scan(
              ClusterState.DEFAULT_KEYSPACE,
              request,
              node.clock().nanos() + SimClient.DEADLINE_NANOS);
      node.after(node.shortly(), () -> answered(page));
    }

    private void answered(ScanResult result) {
      if (over) {
        return;
      }
      switch (result) {
        case ScanResult.Page page -> {
          over = true;
          whole(page);
        }
        case ScanResult.Refused(var why) -> fail("refused " + why);
      }
    }

    private void whole(ScanResult.Page page) {
      Map<String, ScanResult.Row> rows = new HashMap<>();
      page.rows().forEach(row -> rows.put(text(row.key()), row));
      List<String> told =
          walk.keysIn(request.range()).stream()
              .filter(
                  key -> page.more().map(rest -> !rest.contains(SimClient.bytes(key))).orElse(true))
              .toList();
      calls.forEach(
          (key, call) -> call.complete(told.contains(key) ? output(rows.get(key)) : Output.FAILED));
      client.note("is told " + page.rows().size() + " rows");
      client.count("pages of scans");
      walk.page(page.rows(), byShard(told));
      page.more().ifPresentOrElse(this::next, this::end);
    }

    /** Groups keys that were always in one shard, whatever was split and merged meanwhile. */
    private Collection<List<String>> byShard(List<String> told) {
      return told.stream().collect(Collectors.groupingBy(client::possibleShards)).values();
    }

    private void next(KeyRange rest) {
      var following =
          new ScanRequest(
              rest,
              request.direction(),
              request.consistency(),
              request.rowsMax(),
              request.bytesMax());
      client
          .context()
          .events()
          .after(client.random().nextLong(20 * MILLI), () -> ask(following, 1));
    }

    private void end() {
      walk.end();
      client.count("scans to the end");
      client.done();
    }

    private void fail(String why) {
      if (!over) {
        over = true;
        client.note("hears: page " + why);
        calls.values().forEach(call -> call.complete(Output.FAILED));
        again(request, attempt);
      }
    }
  }

  private static Output output(ScanResult.Row row) {
    return row == null ? Output.NOT_FOUND : Output.found(text(row.value()), row.version());
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
