package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.sim.world.SimClock;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;

/** One read of a client. */
final class ClientRead {

  private final SimClient client;
  private final String key;
  private final Consistency consistency;
  private final SimNode node;
  private final Optional<Recorder.Call> call;
  private final long begunAt;
  private final Runnable onEnd;
  private boolean over;

  ClientRead(SimClient client, String key, Consistency consistency, SimNode node) {
    this(client, key, consistency, node, client::done);
  }

  private ClientRead(
      SimClient client, String key, Consistency consistency, SimNode node, Runnable onEnd) {
    this.client = client;
    this.onEnd = onEnd;
    this.key = key;
    this.consistency = consistency;
    this.node = node;
    // A stale read is not in the history: KeyHistory checks it by its age.
    call =
        consistency instanceof Consistency.Stale
            ? Optional.empty()
            : Optional.of(client.record(key, Input.get()));
    begunAt = client.context().now();
  }

  void begin() {
    expectAnswer();
    node.after(node.shortly(), () -> node.serve(this::read));
  }

  /** Reads keys as a batch does. The client goes on when all have ended. */
  static void beginTogether(SimClient client, List<String> keys, int bytesMax, SimNode node) {
    var left = new AtomicInteger(keys.size());
    Runnable end =
        () -> {
          if (left.decrementAndGet() == 0) {
            client.done();
          }
        };
    List<ClientRead> reads =
        keys.stream()
            .map(key -> new ClientRead(client, key, Consistency.LINEARIZABLE, node, end))
            .toList();
    reads.forEach(ClientRead::expectAnswer);
    node.after(node.shortly(), () -> node.serve(store -> readTogether(reads, bytesMax, store)));
  }

  private static void readTogether(List<ClientRead> reads, int bytesMax, KeyValueStore store) {
    Map<OptionalLong, List<ClientRead>> groups = new LinkedHashMap<>();
    for (ClientRead read : reads) {
      OptionalLong group = store.groupOf(ClusterState.DEFAULT_KEYSPACE, SimClient.bytes(read.key));
      groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(read);
    }
    groups.forEach(
        (group, members) -> {
          if (group.isEmpty()) {
            members.forEach(read -> read.read(store));
          } else {
            readGroup(members, bytesMax, store);
          }
        });
  }

  private static void readGroup(List<ClientRead> left, int bytesMax, KeyValueStore store) {
    SimNode node = left.getFirst().node;
    long deadline = node.clock().nanos() + SimClient.DEADLINE_NANOS;
    while (!left.isEmpty()) {
      var group =
          new ReadGroup(left.stream().map(read -> SimClient.bytes(read.key)).toList(), bytesMax);
      List<Outcome.OfRead> outcomes =
          store.readGroup(ClusterState.DEFAULT_KEYSPACE, group, deadline);
      if (outcomes.isEmpty()) {
        left.forEach(read -> read.read(store));
        return;
      }
      left.getFirst()
          .client
          .count(outcomes.size() < left.size() ? "groups of reads cut short" : "groups of reads");
      for (Outcome.OfRead outcome : outcomes) {
        ClientRead read = left.removeFirst();
        node.after(node.shortly(), () -> read.answered(outcome));
      }
    }
  }

  private void expectAnswer() {
    client.note("asks n" + node.ordinal() + ": " + key + " read " + consistency);
    client.context().events().after(SimClient.TIMEOUT_NANOS, () -> end("unanswered"));
    node.onDeath(() -> end("unanswered"));
  }

  private void read(KeyValueStore store) {
    Outcome.OfRead outcome =
        store.read(
            ClusterState.DEFAULT_KEYSPACE,
            SimClient.bytes(key),
            consistency,
            node.clock().nanos() + SimClient.DEADLINE_NANOS);
    node.after(node.shortly(), () -> answered(outcome));
  }

  private void answered(Outcome.OfRead outcome) {
    if (over) {
      return;
    }
    switch (outcome) {
      case Outcome.Found(byte[] value, long version, _, _, OptionalLong age) -> {
        client.sawVersion(key, version);
        found(Output.found(new String(value, StandardCharsets.UTF_8), version), version, age);
      }
      case Outcome.Missing(OptionalLong age) -> found(Output.NOT_FOUND, 0, age);
      case Outcome.Refusal why -> end("refused " + why);
    }
  }

  private void found(Output output, long version, OptionalLong age) {
    call.ifPresent(recorded -> recorded.complete(output));
    if (age.isPresent()) {
      // Some node computed the age after the read began: the one asked, or one with a replica.
      long asOf = begunAt - SimClock.trueNanosAtMostAnywhere(age.getAsLong());
      client.context().history().keys().readAsOf(key, version, asOf);
      client.count("stale reads with an age");
    }
    end(ClientWrite.kind(output) + " " + output.text().hashCode());
  }

  private void end(String how) {
    if (over) {
      return;
    }
    over = true;
    client.note("hears: " + key + " read " + how);
    client.count("op get " + how.split(" ")[0].toLowerCase(Locale.ROOT));
    onEnd.run();
  }
}
