package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.BREAK;
import static dev.kvorum.client.ScriptedNode.answer;
import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scans, counts and deletions of ranges, over several pages. */
@Timeout(300)
class RangeCallsTest {
  private static String row(String key) {
    return "{'key':'" + key + "','value':'v','etag':'\\'1\\''}";
  }

  @Test
  void aScanGoesOnAfterAnEmptyPageAndRepeatsABrokenOneWithoutARowTwice() throws IOException {
    try (var node =
        new ScriptedNode(
            lines(200, row("a"), "{'cursor':'c1'}"),
            lines(200, "{'cursor':'c2'}"),
            lines(200, row("b"), "{'key':'c','val"),
            lines(200, row("b"), row("c"), "{'cursor':'c3'}"))) {
      assertEquals(
          List.of("a", "b", "c"),
          node.keyspace().scan(Range.prefix("").reversed().limit(3)).map(Entry::key).toList());
      assertEquals(List.of("", "c1", "c2", "c2"), node.parameters("cursor"));
      assertEquals(List.of("3", "2", "2", "2"), node.parameters("limit"));
      assertEquals("true", node.requests.get(3).parameter("reverse"));
    }
  }

  @Test
  void aScanFetchesOnlyThePagesThatAreUsed() throws IOException {
    try (var node = new ScriptedNode(lines(200, row("a"), "{'cursor':'c1'}"))) {
      assertEquals("a", node.keyspace().scan(Range.all()).findFirst().orElseThrow().key());
      assertEquals(1, node.requests.size());
    }
  }

  @Test
  void aFolderThatTwoPagesShareIsCountedOnce() throws IOException {
    String a = "{'folder':'a/','count':2,'bytes':9}";
    String b = "{'folder':'b/','count':1,'bytes':5}";
    try (var node =
        new ScriptedNode(
            lines(200, a, b, "{'count':3,'bytes':14}", "{'cursor':'c1'}"),
            lines(200, b, "{'count':1,'bytes':5}"))) {
      assertEquals(
          List.of("a/ " + new Count(2, 9), "b/ " + new Count(2, 10)),
          node.keyspace()
              .countFolders(Range.all(), "/")
              .map(each -> each.folder() + " " + each.count())
              .toList());
    }
  }

  @Test
  void aCountAddsUpItsPages() throws IOException {
    try (var node =
        new ScriptedNode(
            lines(200, "{'count':7,'bytes':900}", "{'cursor':'c1'}"),
            lines(200, "{'count':1,'bytes':5}"))) {
      assertEquals(new Count(8, 905), node.keyspace().count(Range.between("a", "b")));
      assertEquals(
          "GET /kv/shop?end64=Yg&start64=YQ&cursor=c1&count=true", node.requests.get(1).line());
    }
  }

  @Test
  void onlyTheWholeRangeIsDeletedAsAll() throws IOException {
    try (var node = new ScriptedNode(answer(200, "{\"deleted\":2}"))) {
      Keyspace shop = node.keyspace();
      for (Range range : List.of(Range.all(), Range.prefix(""), Range.all().from(""))) {
        assertEquals(2, shop.deleteAll(range));
      }
      assertEquals(List.of("true", "", ""), node.parameters("all"));
    }
  }

  @Test
  void aDeletionIsNotRepeatedAndIsNotCalledNotDoneAfterAPart() throws IOException {
    String part = answer(200, "{\"deleted\":2,\"cursor\":\"c1\"}");
    String forbidden = problem(403, "forbidden");
    try (var node = new ScriptedNode(BREAK, forbidden, part, part, forbidden)) {
      Keyspace shop = node.keyspace();
      Range range = Range.prefix("a");
      List<Long> progress = new ArrayList<>();
      assertThrows(OutcomeUnknownException.class, () -> shop.deleteAll(range));
      assertThrows(NotDoneException.class, () -> shop.deleteAll(range));
      assertThrows(OutcomeUnknownException.class, () -> shop.deleteAll(range, progress::add));
      assertEquals(List.of(2L, 4L), progress);
      assertEquals(List.of("", "", "", "c1", "c1"), node.parameters("cursor"));
    }
  }

  @Test
  void aSnapshotIsOneResponseOrFails() throws IOException {
    try (var node =
        new ScriptedNode(lines(200, row("a")), lines(200, row("a"), "{'cursor':'c'}"))) {
      Keyspace shop = node.keyspace();
      Range range = Range.prefix("a").snapshot();
      assertEquals(1, shop.scan(range).toList().size());
      assertEquals(
          "GET /kv/shop?prefix64=YQ&snapshot=true&limit=10000", node.requests.get(0).line());
      var failed =
          assertThrows(NotDoneException.class, () -> shop.scan(range.limit(2)).findFirst());
      assertTrue(failed.getMessage().contains("doesn't fit one response"), failed::getMessage);
      assertEquals(Optional.empty(), shop.pages().scan(range.limit(1)).cursor());
      assertThrows(IllegalArgumentException.class, () -> shop.deleteAll(range));
      assertEquals(List.of("", "", ""), node.parameters("cursor"));
    }
  }

  @Test
  void aPartOfASnapshotIsNoCountAndNoListing() throws IOException {
    try (var node =
        new ScriptedNode(
            lines(200, "{'count':7,'bytes':9}", "{'cursor':'c'}"),
            lines(200, "{'folder':'a/'}", "{'cursor':'c'}"))) {
      Range range = Range.all().snapshot();
      assertThrows(NotDoneException.class, () -> node.keyspace().count(range));
      assertThrows(NotDoneException.class, () -> node.keyspace().list(range, "/").findFirst());
      assertEquals(List.of("true", "true"), node.parameters("snapshot"));
    }
  }
}
