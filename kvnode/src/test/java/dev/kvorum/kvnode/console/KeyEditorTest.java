package dev.kvorum.kvnode.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.kvnode.console.ConsoleProxy.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Writes keys on real nodes, while another client does so too, or answers are lost. */
@Tag("browser")
class KeyEditorTest {

  private static final Answer UNKNOWN = Answer.problem(504, "outcome-unknown", "it timed out");

  @RegisterExtension private static final RealNodes NODES = new RealNodes();
  private static OtherClient other;

  @RegisterExtension private final Browser browser = new Browser();
  @AutoClose private final ConsoleProxy proxy = new ConsoleProxy(NODES.cluster().adminPort(0), "");

  @BeforeAll
  static void createKeyspace() {
    other = NODES.create("sessions", "{\"defaultTtl\":\"1h\"}");
  }

  @Test
  void anotherClientsValueIsShownBeforeItIsOverwrittenOrDeleted() {
    browser.allowInLog("status of (404|412)");
    other.put("shared", "first");
    edit(other, "shared", "mine");
    other.put("shared", "theirs");
    browser.click("Save");
    browser.awaitText("Somebody else has changed this key");
    assertEquals(List.of("theirs"), browser.texts("dialog pre"));
    assertEquals("mine", browser.control("Your value").getDomProperty("value"));
    assertEquals(Optional.of("theirs"), other.get("shared"));
    browser.screenshots("keys-conflict");

    other.delete("shared");
    browser.click("Overwrite");
    browser.click("Create again");
    awaitShown("mine");

    browser.click("Delete");
    other.put("shared", "newer");
    browser.click("Delete");
    browser.control("Delete anyway");
    assertEquals(List.of("newer"), browser.texts("dialog pre"));
    browser.click("Cancel");

    browser.click("New key");
    browser.type("Key", "shared");
    browser.click("Create");
    browser.awaitText("This key exists already");
    assertEquals(Optional.of("newer"), other.get("shared"));
  }

  @Test
  void escapeAsksBeforeItDropsWhatWasTyped() {
    other.put("draft", "first");
    open(other, "draft");
    browser.control("Value");
    browser.press(Keys.ESCAPE);
    awaitShown("first");

    edit(other, "draft", "second");
    browser.press(Keys.ESCAPE);
    browser.awaitText("Discard your changes?");
    browser.screenshots("keys-discard");
    browser.press(Keys.ESCAPE, Keys.ESCAPE, Keys.ENTER, "!");
    assertEquals("second!", browser.control("Value").getDomProperty("value"));

    browser.press(Keys.ESCAPE);
    browser.click("Discard");
    awaitShown("first");
    assertEquals(List.of(), proxy.changes());
  }

  @Test
  void textWithHalfASurrogatePairIsNotSaved() {
    other.put("emoji", "first");
    edit(other, "emoji", "second");
    String enter =
        "arguments[0].value = 'a' + String.fromCharCode(0xd83d); arguments[0].dispatchEvent(new Event('input', {bubbles: true}))";

    browser.script(enter, browser.control("Value"));
    awaitRefusal("Save");
    browser.click("Cancel");
    browser.click("New key");
    browser.script(enter, browser.control("Key"));

    awaitRefusal("Create");
  }

  private void awaitRefusal(String button) {
    browser.await(
        button + " is disabled",
        () ->
            String.valueOf(browser.control(button).getDomAttribute("title"))
                .contains("half a surrogate pair"));
  }

  @Test
  void aKeyKeepsItsTtlAlsoIfThatWasRenewedMeanwhileOrIsNone() {
    other.put("lease", "first");
    edit(other, "lease", "second");
    other.setTtl("lease", "5h");
    browser.click("Save");
    awaitShown("second");
    assertEquals(Optional.of(5L), other.hoursLeft("lease"));

    other.setTtl("lease", "none");
    edit(other, "lease", "third");
    browser.click("Save");
    awaitShown("third");
    assertEquals(Optional.empty(), other.hoursLeft("lease"));
  }

  @Test
  void aKeyThatHasExpiredMeanwhileNeedsANewTtl() {
    browser.allowInLog("status of (404|412)");
    other.put("brief", "first");
    edit(other, "brief", "second");
    other.delete("brief");
    browser.script("const now = Date.now; Date.now = () => now() + 2 * 3600e3");
    browser.click("Save");
    browser.awaitText("Give the key a new TTL");
    browser.type("TTL", "3h");
    browser.click("Create again");
    awaitShown("second");
    assertEquals(Optional.of(3L), other.hoursLeft("brief"));
  }

  @Test
  void anUnknownOutcomeIsCalledUnknownUntilAReadShowsTheValue() {
    browser.allowInLog("status of 50[34]");
    other.put("doubt", "first");
    edit(other, "doubt", "second");
    proxy.answer("PUT ", UNKNOWN);
    browser.click("Save");
    browser.awaitText("The value may have been saved");
    browser.awaitText("So far the key is unchanged");

    proxy.answer("PUT ", Answer.problem(503, "busy", "the node is overloaded"));
    browser.click("Save");
    browser.awaitText("The node is overloaded");
    browser.awaitText("The value may have been saved");
    browser.screenshots("keys-unknown");

    proxy.intercept("PUT ", node -> node.ask().status() == 200 ? UNKNOWN : Answer.json("{}"));
    browser.click("Save");
    browser.awaitText("The answer was lost, but the key now has your value");
    awaitShown("second");
  }

  @Test
  void aValueThatAnEditorWouldChangeIsDownloadedAndReplacedAsAFile(@TempDir Path folder)
      throws IOException {
    for (String value : List.of("x".repeat(65_537), "a\r\nb", "\u00ff\0")) {
      String key = "file" + value.length();
      other.put(key, value);
      open(other, key);
      browser.awaitText("Only a file can replace it");
      assertEquals(List.of(), browser.texts("textarea"));
      browser.click("Cancel");
    }
    browser.downloadInto(folder);
    browser.click("Download");
    Path file = folder.resolve("file2");
    browser.await("the download has ended", () -> file.toFile().length() == 2);
    assertEquals("\u00ff\0", Files.readString(file, ISO_8859_1));

    browser.click("Edit");
    browser.upload("Value from a file", Files.writeString(file, "new\r\n\u00fe", ISO_8859_1));
    browser.control("Remove the file");
    browser.click("Save");
    browser.awaitText("The key is saved");
    assertEquals(Optional.of("new\r\n\u00fe"), other.get("file2"));
  }

  @Test
  void inALeaderlessKeyspaceTheLastWriteWins() {
    OtherClient carts = NODES.create("carts", "{\"mode\":\"leaderless\",\"shards\":1}");
    carts.put("ada", "tea");
    edit(carts, "ada", "coffee");
    browser.awaitText("The last write wins");
    assertFalse(browser.offers("TTL"));
    carts.put("ada", "milk");
    browser.click("Save");
    awaitShown("coffee");
    browser.click("Delete");
    browser.awaitText("The last write wins");
    browser.click("Delete");
    browser.awaitText("No keys yet");
  }

  @Test
  void theCommandsDoTheSameWhateverKeyAndValueAre() throws IOException {
    String value = "it's \"$HOME\" `echo a` \\ *; echo b";
    for (String key : List.of("-n $(echo c) '", "\u00fb\u001b[2J")) {
      other.put(key, "first");
      edit(other, key, value);
      Shell.run(Shell.commandOf(browser));
      assertEquals(Optional.of(value), other.get(key));
      browser.click("Cancel");
      browser.click("Read again");
      awaitShown(value);
      browser.click("Delete");
      Shell.run(Shell.commandOf(browser));
      assertEquals(Optional.empty(), other.get(key));
      browser.click("Cancel");
    }
  }

  private void edit(OtherClient client, String key, String value) {
    open(client, key);
    browser.type("Value", value);
  }

  private void open(OtherClient client, String key) {
    String page = "#/keys/" + client.keyspace() + "?key64=" + OtherClient.base64(key);
    browser.open(proxy.url() + page);
    browser.click("Edit");
  }

  private void awaitShown(String value) {
    browser.await(
        "the dialog is closed, and the key has " + value,
        () -> browser.texts("dialog, .key-detail pre").equals(List.of(value)));
  }
}
