package dev.kvorum.kvnode.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.console.ConsoleProxy.Answer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Keys;

/** Finds and reads keys on real nodes, behind a proxy with a path prefix. */
@Tag("browser")
class KeysPageTest {

  @RegisterExtension private static final RealNodes NODES = new RealNodes();
  @RegisterExtension private final Browser browser = new Browser();

  @AutoClose
  private final ConsoleProxy proxy = new ConsoleProxy(NODES.cluster().adminPort(0), "/tools/kv");

  @Test
  void aKeyIsFoundByFoldersPagesAndSearchAndItsReadIsExplained() {
    OtherClient other = NODES.create("shop", "{}");
    for (int order = 100; order < 160; order++) {
      other.put("orders/" + order, "paid");
    }
    other.put("users/eu/ada", "{\"id\":9007199254740993,\"roles\":[\"a, b\"],\"tags\":[]}");
    browser.open(proxy.url() + "#/keys");
    browser.awaitText("Live");
    browser.choose("Keyspace", "shop");
    browser.click("orders/");
    browser.awaitText("Page 1: 50 keys");
    browser.click("Next");
    browser.awaitText("Page 2: 10 keys");
    browser.click("151 4 B");
    browser.driver().navigate().refresh();
    browser.awaitText("Page 2: 10 keys");
    assertEquals("150", names().getFirst());
    browser.type("Search by prefix", "12");
    browser.await("it has searched", () -> names().size() == 10 && names().contains("120"));

    browser.click("shop");
    browser.click("users/");
    browser.click("eu/");
    browser.click("ada 50 B");
    browser.click("Explain a read");
    browser.awaitText("Reading from storage");
    assertEquals(
        """
        {
          "id": 9007199254740993,
          "roles": [
            "a, b"
          ],
          "tags": []
        }""",
        value());
    browser.screenshots("keys");
    browser.click("Hex");
    assertTrue(value().startsWith("000: 7b 22 69 64"), value());
  }

  @Test
  void anyKeyStaysTextAndCanBeOpened() {
    OtherClient other = NODES.create("odd", "{}");
    Map<String, String> shownByKey = new LinkedHashMap<>();
    for (String key : List.of("%41+#?&", ".", "..", "<img src=x onerror=alert(1)>")) {
      shownByKey.put(key, key);
    }
    shownByKey.put("a\nb", "a\\nb");
    shownByKey.put("x".repeat(1024), "x".repeat(1024));
    shownByKey.put("\u00e2\u0080\u00aegpj.exe", "\\u202egpj.exe");
    shownByKey.put("\u00ff\u00c3\u00a9", "\\xff\u00e9");
    shownByKey.forEach((key, shown) -> other.put(key, "<i>" + shown.length() + "</i>"));
    other.put("\u00ff/../" + "y".repeat(900) + "/z", "deep");
    browser.open(proxy.url() + "#/keys/odd");
    browser.awaitText("1 folder, 8 keys");
    assertTrue(names().containsAll(shownByKey.values()), names()::toString);

    for (String shown : shownByKey.values()) {
      String value = "<i>" + shown.length() + "</i>";
      clickRow(shown + " " + value.length() + " B");
      browser.await(shown + " is open", () -> value().equals(value));
      assertEquals(List.of(shown), browser.texts(".key-detail h2"));
      if (shown.length() == 1024) {
        browser.screenshots("keys-odd");
      }
    }
    assertEquals(List.of(), browser.texts("main img, pre i"));
    for (String name : List.of("\\xff/", "../", "y".repeat(900) + "/", "z 4 B")) {
      clickRow(name);
    }
    browser.await("the deep key is open", () -> value().equals("deep"));
  }

  @Test
  void aKeyIsCreatedEditedAndDeletedByKeyboardAlone() {
    OtherClient other = NODES.create("typed", "{}");
    browser.open(proxy.url() + "#/keys/typed");
    browser.awaitText("No keys yet");
    browser.screenshots("keys-empty");
    enter("New key");
    browser.tabTo("Key");
    browser.press("notes/a", Keys.TAB, "one", Keys.TAB, "2h", Keys.ENTER);
    browser.await("the new key is open", () -> value().equals("one"));
    assertEquals("notes/a", browser.focused().getText());
    assertEquals(Optional.of(2L), other.hoursLeft("notes/a"));

    enter("Edit");
    browser.tabTo("Value");
    browser.press(Keys.END, Keys.ENTER, "two");
    enter("Save");
    browser.await("the new value is shown", () -> value().equals("one\ntwo"));
    assertEquals(Optional.of("one\ntwo"), other.get("notes/a"));

    enter("Delete");
    browser.awaitText("Delete key");
    enter("Delete");
    browser.awaitText("This folder is empty");
    assertEquals(Optional.empty(), other.get("notes/a"));
  }

  @Test
  void theOpenFolderFollowsOtherClientsAndShowsLongKeysWhole() {
    OtherClient other = NODES.create("followed", "{}");
    browser.open(proxy.url() + "#/keys/followed?folder=web/");
    browser.awaitText("This folder is empty");
    String session = "session:0b6f3c1e-52d1-4c57-9a0e-7d1f2b3c4d5e:";
    other.put("web/" + session + "cart", "tea");
    other.put("web/" + session + "user", "ada");
    browser.awaitText("2 keys");

    browser.click(session + "cart 3 B");
    browser.control("Edit");
    String isCut = "(name) => name.scrollWidth > name.clientWidth";
    String names = "[...document.querySelectorAll('.key-rows bdi')]";
    assertEquals(List.of(false, false), browser.script("return " + names + ".map(" + isCut + ")"));
    browser.screenshots("keys-long-open");
    browser.click("Close key");
    browser.screenshots("keys-long");

    other.delete("web/" + session + "cart");
    browser.awaitText("1 key");
  }

  @Test
  void aFailedListIsNotShownAsEmptyAndCanBeTriedAgain() {
    browser.allowInLog("status of 503");
    proxy.answer("GET /kv/", Answer.problem(503, "no-leader", "shard 3 has no leader"));
    browser.open(proxy.url() + "#/keys");
    browser.awaitText("Shard 3 has no leader.");
    assertFalse(browser.text().contains("No keys yet"));
    browser.screenshots("keys-failed");

    browser.click("Pause"); // or the page tries again by itself
    proxy.answer("GET /kv/", Answer.json("{\"rows\":[],\"cursor\":\"AQ\"}"));
    browser.click("Try again");
    browser.awaitText("the next page may have more");
  }

  /** At the edge of the window the top bar or the list's footer would cover the row. */
  private void clickRow(String name) {
    browser.script("arguments[0].scrollIntoView({block: 'center'})", browser.control(name));
    browser.click(name);
  }

  private void enter(String control) {
    browser.tabTo(control);
    browser.press(Keys.ENTER);
  }

  private List<String> names() {
    return browser.texts(".key-rows bdi");
  }

  private String value() {
    return String.join("", browser.texts(".key-detail pre"));
  }
}
