package dev.kvorum.kvnode.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.console.ConsoleProxy.Answer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The editor changes only what the user has changed: the value, the TTL, or nothing. */
@Tag("browser")
class KeyTtlTest {

  @RegisterExtension private static final RealNodes NODES = new RealNodes();
  private static OtherClient other;

  @RegisterExtension private final Browser browser = new Browser();
  @AutoClose private final ConsoleProxy proxy = new ConsoleProxy(NODES.cluster().adminPort(0), "");

  @BeforeAll
  static void createKeyspace() {
    other = NODES.create("leases", "{\"defaultTtl\":\"1h\"}");
  }

  @Test
  void aNewTtlLeavesTheLockWithItsHolder() {
    other.put("lock", "worker-1");
    String etag = other.etag("lock");
    edit("lock");
    browser.type("TTL", "5h");
    save();
    assertEquals(etag, other.etag("lock"));
    assertEquals(Optional.of(5L), other.hoursLeft("lock"));

    browser.click("Edit");
    browser.type("TTL", "none");
    save();
    assertEquals(etag, other.etag("lock"));
    assertEquals(Optional.empty(), other.hoursLeft("lock"));
  }

  @Test
  void aSaveWithoutAnEditSendsNothing() {
    other.put("text", "same");
    other.put("binary", "\u00ff\0");
    edit("binary");
    save();
    edit("text");
    browser.type("Value", "another");
    browser.type("Value", "same");
    save();
    assertEquals(List.of(), proxy.changes());
    browser.awaitText("nothing was written");
  }

  @Test
  void aNewTtlNeverPutsBackAnOldValue() {
    browser.allowInLog("status of 412");
    for (String old : List.of("\u00ff\0", "a\r\nb", "5")) {
      String key = "count" + old.length();
      other.put(key, old);
      edit(key);
      browser.type("TTL", "5h");
      other.put(key, "15");
      String etag = other.etag(key);
      browser.click("Save");
      browser.awaitText("Somebody else has changed this key");
      assertEquals(List.of("15"), browser.texts("dialog pre, dialog textarea"));
      assertEquals(Optional.of(1L), other.hoursLeft(key));
      if (old.equals("5")) {
        browser.screenshots("keys-ttl-conflict");
      }
      browser.click("Set the TTL");
      awaitClosed();
      assertEquals(etag, other.etag(key));
      assertEquals(Optional.of(5L), other.hoursLeft(key));
    }
  }

  @Test
  void aNewTtlDoesNotBringADeletedKeyBack() {
    browser.allowInLog("status of (404|412)");
    other.put("released", "worker-1");
    edit("released");
    browser.type("TTL", "5h");
    other.delete("released");
    browser.click("Save");
    browser.awaitText("This key is gone");
    assertFalse(browser.offers("Create again"));
    assertEquals("true", browser.control("Set the TTL").getDomAttribute("aria-disabled"));
    assertEquals(Optional.empty(), other.get("released"));
  }

  @Test
  void aNewTtlWithoutAnAnswerIsCalledUnknown() {
    browser.allowInLog("status of 504");
    other.put("doubt", "worker-1");
    edit("doubt");
    browser.type("TTL", "5h");
    proxy.answer("PATCH ", Answer.problem(504, "outcome-unknown", "it timed out"));
    browser.click("Save");
    browser.awaitText("The change may have been made.");
  }

  @Test
  void aNewValueLeavesTheTtlToTheNode() {
    other.put("session", "first");
    edit("session");
    browser.type("Value", "second");
    save();
    assertEquals(1, proxy.changes().size());
    assertTrue(proxy.changes().getFirst().endsWith("&ttl=keep second"), proxy.changes()::toString);
  }

  @Test
  void belowLevelEightANewValueGetsTheMillisecondsThatAreLeft() {
    browser.allowInLog("status of 501");
    other.put("old", "first");
    String put = "PUT /kv/leases?key64=" + OtherClient.base64("old") + "&ttl=";
    proxy.answer(put + "keep", Answer.problem(501, "not-available", "it needs level 8"));
    var headers = Map.of("ETag", other.etag("old"), "Kvorum-Ttl-Ms", "3600001");
    proxy.answer("GET /kv/leases?key64=", new Answer(200, headers, "first".getBytes(UTF_8)));
    edit("old");
    browser.type("Value", "second");
    save();

    String ttl = proxy.changes().getLast().replace(put, "").replace("ms second", "");
    assertTrue(Long.parseLong(ttl) <= 3_600_001, ttl);
    assertEquals(Optional.of(1L), other.hoursLeft("old"));
    assertEquals(Optional.of("second"), other.get("old"));
  }

  @Test
  void aMistypedTtlIsExplainedAtItsField() {
    other.put("typed", "first");
    edit("typed");
    var errorByTtl = Map.of("60", "with its unit", "500ms", "from 1s to 3650d", "3651d", "from 1s");
    errorByTtl.forEach(
        (ttl, error) -> {
          browser.type("TTL", ttl);
          assertTrue(browser.texts("label:has([aria-invalid])").toString().contains(error), ttl);
          browser.click("Save");
        });
    assertEquals(List.of(), proxy.changes());
    browser.type("TTL", "1h59m60.5s");
    save();
    assertEquals(Optional.of(2L), other.hoursLeft("typed"));
  }

  private void edit(String key) {
    browser.open(proxy.url() + "#/keys/leases?key=" + key);
    browser.await(key + " is open", () -> browser.texts(".key-detail h2").equals(List.of(key)));
    browser.click("Edit");
  }

  private void save() {
    browser.click("Save");
    awaitClosed();
  }

  private void awaitClosed() {
    browser.await("the dialog is closed", () -> browser.texts("dialog").isEmpty());
  }
}
