package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.chaos.admin.ClusterCredentials;
import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.chaos.run.Client;
import dev.kvorum.chaos.run.ClientErrors;
import dev.kvorum.chaos.run.Load;
import dev.kvorum.operator.Time;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** Writes new keys to one shard, ten a second, and measures the longest time without a success. */
final class ShardWriter {
  /** Their hashes are 3c…, 65…, 95… and e1…: one in each of four equal shards. */
  private static final List<String> HASH_TAGS = List.of("a", "e", "b", "c");

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** A write that was forwarded to a lost leader waits so long. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final String prefix;
  private final Client client;
  private final Thread thread;
  private final Map<String, Instant> acknowledged = new ConcurrentHashMap<>();
  private volatile boolean isStopped;
  private volatile long longestGapNanos;

  private ShardWriter(
      List<URI> nodes, Optional<String> host, ClusterCredentials credentials, String hashTag) {
    prefix = "{%s}/%d/".formatted(hashTag, System.currentTimeMillis());
    var load =
        new Load(
            nodes,
            1,
            1,
            1,
            TIMEOUT,
            Load.Naming.NEVER,
            prefix,
            host,
            Load.DEFAULT_KEYSPACE,
            credentials);
    client =
        new Client(
            1, load, hashTag.hashCode(), new Recorder(), new ClientErrors(), new CountDownLatch(1));
    thread = Thread.ofVirtual().unstarted(this::write);
  }

  /** Starts one for each shard of a cluster that was created with four. */
  static List<ShardWriter> start(List<URI> nodes) {
    return start(nodes, Optional.empty(), ClusterCredentials.NONE);
  }

  /** The same through the ingress, so that the writers outlast the pods. */
  static List<ShardWriter> start(TestCluster cluster, ClusterCredentials credentials) {
    return start(List.of(cluster.settings().ingress()), Optional.of(cluster.host()), credentials);
  }

  /** Waits until each of these writers has ten more acknowledged writes than now. */
  static void awaitWrites(List<ShardWriter> writers) {
    for (ShardWriter writer : writers) {
      int wanted = writer.acknowledged() + 10;
      Await.found(
          writer.prefix + " takes writes",
          () -> Optional.of(writer.acknowledged()).filter(count -> count >= wanted));
    }
  }

  private static List<ShardWriter> start(
      List<URI> nodes, Optional<String> host, ClusterCredentials credentials) {
    List<ShardWriter> writers =
        HASH_TAGS.stream().map(tag -> new ShardWriter(nodes, host, credentials, tag)).toList();
    writers.forEach(writer -> writer.thread.start());
    return writers;
  }

  private void write() {
    long last = System.nanoTime();
    for (int number = 0; !isStopped; number++) {
      String key = prefix + number;
      Output output = client.ask(key, Input.put(key));
      long now = System.nanoTime();
      longestGapNanos = Math.max(longestGapNanos, now - last);
      if (output instanceof Output.Created) {
        acknowledged.put(key, Instant.now());
        last = now;
      }
      Time.pass(PAUSE);
    }
  }

  int acknowledged() {
    return acknowledged.size();
  }

  void stop() throws InterruptedException {
    isStopped = true;
    thread.join();
  }

  Duration longestGap() {
    return Duration.ofNanos(longestGapNanos);
  }

  /** Reads each key whose write was acknowledged. Call it after {@link #stop}. */
  void assertNothingLost() {
    assertThere(acknowledged.keySet());
  }

  /** The same without the writes that were acknowledged in this time. Returns the keys read. */
  int assertNothingLostExcept(Instant from, Instant to) {
    List<String> keys =
        acknowledged.entrySet().stream()
            .filter(each -> each.getValue().isBefore(from) || each.getValue().isAfter(to))
            .map(Map.Entry::getKey)
            .toList();
    assertThere(keys);
    return keys.size();
  }

  boolean hasWrittenSince(Instant time) {
    return acknowledged.values().stream().anyMatch(time::isBefore);
  }

  private void assertThere(Collection<String> keys) {
    for (String key : keys) {
      Output read =
          Await.found(
              key + " is read",
              () ->
                  Optional.of(client.ask(key, Input.get()))
                      .filter(each -> !(each instanceof Output.Failed)));
      assertEquals(key, assertInstanceOf(Output.Found.class, read, key + " is lost").value());
    }
  }
}
