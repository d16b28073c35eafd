package dev.kvorum.kvnode.sim.tests;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Writes and deletes keys during a {@link SweepRun}, and checks in the end that every replica has
 * what was acknowledged. It changes each key at most once, and never repeats a request.
 */
final class SweepClient {

  private static final int FIRST_KEYS = 32;
  private static final List<String> PROBED_KEYS = List.of(keyIn(0, "none"), keyIn(1, "none"));

  private final DirectedCluster cluster;
  private final Set<String> present = new TreeSet<>();
  private final Set<String> deleted = new TreeSet<>();

  /** The keys of each transaction, whatever its outcome was. */
  private final List<List<String>> pairs = new ArrayList<>();

  private int writes;

  SweepClient(DirectedCluster cluster) {
    this.cluster = cluster;
    for (int i = 0; i < FIRST_KEYS; i++) {
      Outcome outcome = cluster.write(put("first" + i));
      SimFailure.check(outcome instanceof Outcome.Created, "a first key is written", outcome);
      present.add("first" + i);
    }
  }

  /** A deletion of a key that doesn't exist makes a replica read, and adds nothing to copy. */
  static Command.Write probe(int half) {
    return Commands.delete(PROBED_KEYS.get(half));
  }

  void probeBothHalves() {
    sendProbe(0);
    sendProbe(1);
  }

  void sendProbe(int half) {
    send(probe(half), () -> {});
  }

  /** Whether at least half of the writes during the operation were acknowledged. */
  boolean hasWritten() {
    return 2 * (present.size() + deleted.size() - FIRST_KEYS) >= writes;
  }

  /** Deletes one of the first keys now and then, and otherwise writes a new key. */
  void change() {
    int number = writes++;
    if (number % 4 == 0) {
      String key = "first" + number / 4;
      present.remove(key);
      send(Commands.delete(key), () -> deleted.add(key));
    } else {
      send(put("new" + number), () -> present.add("new" + number));
    }
  }

  void transact() {
    String prefix = "pair" + writes++ + "-";
    List<String> pair = List.of(keyIn(0, prefix), keyIn(1, prefix));
    pairs.add(pair);
    send(
        new Transaction(List.of(put(pair.getFirst()), put(pair.getLast())), Optional.empty()),
        () -> present.addAll(pair));
  }

  void checkAllReplicas() {
    present.forEach(key -> SimFailure.check(isOnAllReplicas(key), "a write is kept", key));
    deleted.forEach(key -> SimFailure.check(!isOnAllReplicas(key), "a deletion is kept", key));
    for (List<String> pair : pairs) {
      SimFailure.check(
          isOnAllReplicas(pair.getFirst()) == isOnAllReplicas(pair.getLast()),
          "a transaction is applied whole or not at all",
          pair);
    }
  }

  /** Fails if only some replicas have the key. */
  private boolean isOnAllReplicas(String key) {
    byte[] bytes = SimClient.bytes(key);
    List<Boolean> found =
        cluster.nodes().stream()
            .flatMap(node -> node.replica(cluster.owner(bytes)).stream())
            .map(replica -> RouteTestAccess.find(replica, bytes).orElseThrow())
            .map(outcome -> isFound(key, outcome))
            .toList();
    SimFailure.check(
        found.size() == 3 && Set.copyOf(found).size() == 1, "three replicas agree", key, found);
    return found.getFirst();
  }

  /** Fails if the key has a value that was never written. */
  private static boolean isFound(String key, Outcome outcome) {
    if (!(outcome instanceof Outcome.Found found)) {
      return false;
    }
    SimFailure.check(
        Arrays.equals(found.value(), SimClient.bytes(valueOf(key))), "a key has its value", key);
    return true;
  }

  private void send(Command command, Runnable acknowledged) {
    List<SimNode> up = SimNode.thoseUp(cluster.nodes());
    if (up.isEmpty()) {
      return;
    }
    cluster.begin(
        up.get(writes % up.size()),
        (store, deadline) -> {
          Outcome outcome = store.write(ClusterState.DEFAULT_KEYSPACE, command, deadline);
          if (outcome instanceof Outcome.Created
              || outcome instanceof Outcome.Deleted
              || outcome instanceof Outcome.Committed) {
            acknowledged.run();
          }
          return outcome;
        });
  }

  private static Command.Write put(String key) {
    return Commands.put(key, valueOf(key));
  }

  private static String valueOf(String key) {
    return "the value of " + key;
  }

  /** The key stays in the first or the last shard, however often that splits. */
  private static String keyIn(int half, String prefix) {
    HashRange outermost = HashRange.even(16).get(15 * half);
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + i)
        .filter(key -> outermost.contains(Commands.delete(key).hash()))
        .findFirst()
        .orElseThrow();
  }
}
