package dev.kvorum.client;

import static dev.kvorum.client.WatchTest.FORBIDDEN;
import static dev.kvorum.client.WatchTest.LISTED;
import static dev.kvorum.client.WatchTest.put;
import static dev.kvorum.client.WatchTest.stream;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class MirrorTest {
  private static final int ENTRY_BYTES = 130;

  private static Change written(String key) {
    byte[] bytes = Operation.utf8(key);
    return new Change(
        Change.Type.PUT,
        bytes,
        Optional.of(Entry.of(bytes, bytes, new Version(7))),
        Optional.empty());
  }

  private static List<String> keys(MirrorEntries entries) {
    return entries.current().values().stream().map(Entry::key).toList();
  }

  @Test
  void itBeginsWithAWholeListAndEndsWithItsClient() throws IOException {
    try (var node =
        new ScriptedNode(
            stream(put("gone", "0")), stream(put("b", "2") + put("a", "1") + LISTED), stream(""))) {
      Kvorum client = node.client().build();
      Mirror mirror = client.keyspace("shop").mirror("");
      assertEquals(Map.of("a", "1", "b", "2"), mirror.toMap());
      assertEquals(List.of("a", "b"), mirror.entries().stream().map(Entry::key).toList());
      assertEquals("2", mirror.get("b").orElseThrow().text());
      client.close();
      assertThrows(IllegalStateException.class, () -> mirror.get("b"));
    }
  }

  @Test
  void readersKeepTheOldListUntilTheNewOneIsComplete() {
    var entries = new MirrorEntries(Mirror.DEFAULT_LIMIT_BYTES);
    entries.onChange(written("a"));
    entries.onListed();
    entries.onChange(written("b"));
    entries.onReset();
    entries.onChange(written("c"));
    assertEquals(List.of("a", "b"), keys(entries));
    entries.onListed();
    assertEquals(List.of("c"), keys(entries));
  }

  @Test
  void onlyPresentEntriesCountTowardsTheLimit() {
    var entries = new MirrorEntries(ENTRY_BYTES);
    entries.onChange(written("a"));
    entries.onChange(written("a"));
    entries.onChange(
        new Change(Change.Type.EXPIRE, Operation.utf8("a"), Optional.empty(), Optional.empty()));
    entries.onChange(written("b"));
    entries.onReset();
    entries.onChange(written("c"));
    assertThrows(NotDoneException.class, () -> entries.onChange(written("d")));
  }

  @Test
  void keysBeyondTheLimitMakeNoMirror() throws IOException {
    try (var node = new ScriptedNode(stream(put("a", "1") + put("b", "2") + LISTED))) {
      var failed =
          assertThrows(NotDoneException.class, () -> node.keyspace().mirror("", ENTRY_BYTES));
      assertTrue(failed.getMessage().contains("limit of 130 bytes"), failed::getMessage);
    }
  }

  @Test
  void aListThatIsRefusedOrStopsMakesNoMirror() throws IOException {
    try (var node = new ScriptedNode(stream(put("a", "1")), FORBIDDEN)) {
      assertTrue(
          assertThrows(NotDoneException.class, () -> node.keyspace().mirror("")).is("forbidden"));
    }
    assertThrows(
        NotDoneException.class, () -> new MirrorEntries(1).awaitListed(Duration.ofMillis(1)));
  }

  @Test
  void aMirrorThatNoLongerFollowsCannotBeRead() {
    var entries = new MirrorEntries(Mirror.DEFAULT_LIMIT_BYTES);
    entries.onListed();
    var cause = new NotDoneException("forbidden");
    entries.onError(cause);
    assertEquals(cause, assertThrows(IllegalStateException.class, entries::current).getCause());
  }
}
