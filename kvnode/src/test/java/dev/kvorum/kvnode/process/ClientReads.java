package dev.kvorum.kvnode.process;

import static dev.kvorum.client.Condition.absent;
import static dev.kvorum.client.Condition.is;
import static dev.kvorum.client.Condition.isNot;
import static dev.kvorum.client.Option.ttl;
import static dev.kvorum.client.Option.waitUpTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumBuilder;
import dev.kvorum.client.ListItem;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Option;
import dev.kvorum.client.Range;
import dev.kvorum.client.ReadResult;
import dev.kvorum.client.Version;
import dev.kvorum.client.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The Java client's conditional reads, waits and renewals, against the nodes of a subclass. */
abstract class ClientReads {
  private static final Duration HOUR = Duration.ofHours(1);

  @AutoClose private final Kvorum kvorum;
  private final Keyspace keys;
  private final String key = UUID.randomUUID().toString();

  /** With a single connection, a wait that took it would hold up the write that ends the wait. */
  ClientReads(KvorumBuilder client) {
    kvorum = client.maxConnections(1).build();
    keys = kvorum.keyspace("default");
  }

  @Test
  void aSessionIsReadAndRenewed() {
    assertEquals(Optional.empty(), keys.getAndTouch(key, HOUR));
    Version version = keys.put(key, "ada", ttl(Duration.ofMinutes(1)));
    Entry session = keys.getAndTouch(key, HOUR).orElseThrow();
    assertEquals(
        List.of("ada", version, Optional.of(HOUR)),
        List.of(session.text(), session.version(), session.ttl()));
    assertTrue(keys.get(key).flatMap(Entry::ttl).orElseThrow().toMinutes() > 50);
    keys.put(key, new byte[1 << 20]);
    assertTrue(keys.getAndTouch(key, HOUR).flatMap(Entry::ttl).orElseThrow().toMinutes() > 50);
  }

  @Test
  void aHeadHasTheSizeOfTheValue() {
    assertEquals(Optional.empty(), keys.head(key));
    Version version = keys.put(key, "hello", ttl(HOUR));
    ListItem.Key head = keys.head(key).orElseThrow();
    assertEquals(
        List.of(5L, version, true),
        List.of(head.valueBytes(), head.version(), head.ttl().isPresent()));
    Keyspace other = kvorum.keyspace("no-such");
    assertTrue(assertThrows(NotDoneException.class, () -> other.head(key)).problem().isPresent());
  }

  @Test
  void readsTakeConditions() {
    Version old = keys.put(key, "a");
    Version version = keys.put(key, "b");
    for (var holds : List.of(is(version), isNot(old))) {
      assertEquals(new ReadResult.Found<>(keys.get(key).orElseThrow()), keys.getIf(key, holds));
      assertInstanceOf(ReadResult.Found.class, keys.headIf(key, holds));
    }
    for (var fails : List.of(is(old), isNot(version))) {
      assertEquals(new ReadResult.ConditionFailed<>(version), keys.getIf(key, fails));
      assertEquals(new ReadResult.ConditionFailed<>(version), keys.headIf(key, fails));
      assertEquals(new ReadResult.Missing<>(), keys.getIf(key + "/missing", fails));
      assertFalse(keys.putIf(key, "c", fails).isWritten());
    }
  }

  @Test
  void aWaitInVainTakesItsTime() {
    Option briefly = waitUpTo(Duration.ofMillis(300));
    Version version = keys.put(key, "a");
    long began = System.nanoTime();
    assertEquals(Optional.empty(), keys.get(key + "/missing", briefly));
    assertEquals(
        new ReadResult.ConditionFailed<>(version), keys.headIf(key, isNot(version), briefly));
    assertFalse(keys.putIf(key, "b", absent(), briefly).isWritten());
    assertTrue(System.nanoTime() - began >= Duration.ofMillis(900).toNanos());
  }

  @Test
  void readsWaitForAChangeAndAPutWaitsInLine() throws Exception {
    Option second = ttl(Duration.ofSeconds(1));
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Optional<Entry>> created =
          threads.submit(() -> keys.get(key + "/new", waitUpTo(HOUR)));
      keys.put(key, "a", second);
      var taken = (WriteResult.Written) keys.putIf(key, "b", absent(), second, waitUpTo(HOUR));
      keys.put(key + "/new", "c");
      assertEquals("c", created.get().orElseThrow().text());
      assertEquals(
          new ReadResult.Missing<>(), keys.getIf(key, isNot(taken.version()), waitUpTo(HOUR)));
    }
  }

  @Test
  void rangesAndCommitsAreExplained() {
    List<String> timings = new ArrayList<>();
    Option explain = Option.explain(explanation -> timings.add(explanation.serverTiming()));
    keys.atomic().put(key, "a").commit(explain);
    keys.count(Range.prefix(key), explain);
    keys.deleteAll(Range.prefix(key), explain);
    assertTrue(
        timings.stream().filter(timing -> timing.startsWith("total;dur=")).count() >= 3,
        timings::toString);
  }
}
