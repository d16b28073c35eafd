package dev.kvorum.kvnode.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.kvnode.console.ConsoleProxy.Answer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Deletes all keys with a prefix, after the page has shown their number. */
@Tag("browser")
class PrefixDeletionTest {

  @RegisterExtension private static final RealNodes NODES = new RealNodes();
  private static OtherClient other;

  @RegisterExtension private final Browser browser = new Browser();
  @AutoClose private final ConsoleProxy proxy = new ConsoleProxy(NODES.cluster().adminPort(0), "");

  @BeforeAll
  static void createKeyspace() {
    other = NODES.create("bulky", "{\"shards\":2}");
  }

  @Test
  void aFolderIsCountedAndThenDeletedWithoutItsNeighbours() {
    other.fill("bulk/", 1999);
    other.put("bulk/deeper/a", "v");
    other.put("bulk", "kept");
    other.put("bulk0", "kept");
    open("");
    browser.control("bulk/");
    assertFalse(browser.offers("Delete this folder"));

    browser.click("bulk/");
    browser.click("Delete this folder");
    browser.awaitText("2,000 keys with 2 KiB of values");
    assertEquals(List.of(), proxy.changes());
    browser.screenshots("keys-delete-prefix");
    browser.click("Delete 2,000 keys");
    browser.awaitText("Deleted 2,000 keys.");
    browser.awaitText("This folder is empty");
    assertEquals(Optional.of("kept"), other.get("bulk"));
    assertEquals(Optional.of("kept"), other.get("bulk0"));
  }

  @Test
  void theCommandDeletesWhatASearchHasFound() throws IOException {
    other.put("-<b> '/a1", "v");
    other.put("-<b> '/b1", "kept");
    open("?folder=-%3Cb%3E+'/&search=a");
    browser.click("Delete the found keys");
    browser.control("Delete 1 key");
    assertEquals(List.of("-<b> '/a"), browser.texts("dialog .key-name"));
    Shell.run(Shell.commandOf(browser) + " --yes"); // kv would ask, too
    assertEquals(Optional.empty(), other.get("-<b> '/a1"));
    assertEquals(Optional.of("kept"), other.get("-<b> '/b1"));
  }

  @Test
  void partsAreAddedUpAndCancelStopsTheDeletion() {
    String range = " /kv/bulky?prefix64=" + OtherClient.base64("parts/");
    String counted = "{\"rows\":[{\"count\":%d,\"bytes\":1}]%s}";
    proxy.answer("GET" + range + "&count", Answer.json(counted.formatted(7, ",\"cursor\":\"A\"")));
    var restOfCount = new CompletableFuture<Answer>();
    proxy.intercept("GET" + range + "&cursor=A", _ -> restOfCount.join());
    proxy.answer("DELETE" + range, Answer.json("{\"deleted\":3,\"cursor\":\"B\"}"));
    var secondPart = new CompletableFuture<Answer>();
    proxy.intercept("DELETE" + range + "&cursor=B", _ -> secondPart.join());

    open("?folder=parts/");
    browser.click("Delete this folder");
    browser.awaitText("7 keys so far.");
    assertEquals("true", browser.control("Delete").getDomAttribute("aria-disabled"));
    restOfCount.complete(Answer.json(counted.formatted(5, "")));
    browser.click("Delete 12 keys");
    browser.awaitText("3 keys deleted so far.");
    browser.click("Cancel");
    secondPart.complete(Answer.json("{\"deleted\":2,\"cursor\":\"C\"}"));
    browser.awaitText("Deleted 5 keys, and stopped before the rest.");
    assertEquals(2, proxy.changes().size());
  }

  @Test
  void afterALostAnswerTheKeysThatAreLeftAreCountedAgain() {
    browser.allowInLog("status of 504");
    other.fill("lost/", 3);
    open("?folder=lost/");
    browser.click("Delete this folder");
    browser.control("Delete 3 keys");
    other.delete("lost/1000");
    proxy.answer("DELETE ", Answer.problem(504, "outcome-unknown", "it timed out"));
    browser.click("Delete 3 keys");
    browser.awaitText("The outcome is unknown");
    proxy.reset();
    browser.click("Delete 2 keys");
    browser.awaitText("This folder is empty");
  }

  private void open(String query) {
    browser.open(proxy.url() + "#/keys/bulky" + query);
  }
}
