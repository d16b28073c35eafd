package dev.kvorum.kvnode.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.console.ConsoleProxy.Answer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Rectangle;

/** The overview and its grid, with recorded answers. */
@Tag("browser")
class OverviewPageTest {

  @RegisterExtension private final Browser browser = new Browser();
  @AutoClose private final RecordedNode node = new RecordedNode();

  @Test
  void aShardWithoutAMajorityIsFoundFromItsWarningInTheGridAndInTheTable() {
    open(new RecordedCluster(4).used().silent(3).silent(2));
    assertEquals(List.of("Some shards have no majority."), browser.texts(".headline h2"));
    assertEquals(List.of("kubectl describe pod demo-2"), browser.texts(".headline code"));
    assertEquals(List.of("1", "2"), browser.texts(".column.unavailable text"));
    browser.screenshots("overview-no-majority");

    browser.click("Shard 2");
    browser.awaitText("Lacks 1 replica");
    assertEquals(List.of("Silent", "Silent", "Follower"), browser.texts(".members small"));
    browser.click("Move");
    browser.awaitText("The shard has no majority.");

    browser.click("Table");
    browser.control("Table of shards");
    assertEquals(
        List.of("At risk", "Unavailable", "Unavailable", "At risk", "At risk"),
        browser.texts("td .badge"));
  }

  @Test
  void aMoveIsBegunFollowedAndAbortedByKeyboardAlone() {
    open(new RecordedCluster(4).used().silent(3));
    node.proxy().answer("POST /admin/shards/1/move", Answer.json("{\"operation\":\"7\"}"));
    node.proxy().answer("DELETE /admin/operations/7", Answer.json("{}"));
    browser.tabTo("Shards");
    browser.press(Keys.HOME, Keys.ARROW_RIGHT, Keys.ENTER);
    enter("Move");
    browser.awaitText("kv shards move 1 --from 3 --to 0 --admin http://10.42.0.7:9080");
    enter("Move");
    browser.awaitText("Operation 7 has begun.");

    node.show(new RecordedCluster(4).used().silent(3).moving("copying"));
    browser.awaitText("Learner · 48,210 entries behind");
    assertEquals("Move", browser.focused().getText(), "an update leaves the focus where it is");
    Rectangle arrow = box("#shard-1 .move");
    Rectangle learner = box("#shard-1 .learner");
    assertTrue(arrow.y > learner.y && arrow.y < learner.y + 2 * learner.height);
    browser.screenshots("overview-move");

    enter("Abort operation 7");
    enter("Abort");
    browser.awaitText("Operation 7 is aborted.");
    assertEquals(
        List.of(
            "POST /admin/shards/1/move {\"from\":\"103\",\"to\":\"100\"}",
            "DELETE /admin/operations/7"),
        node.proxy().changes());

    node.show(new RecordedCluster(4).used().silent(3).moving("promoting"));
    browser.await("promoting", () -> browser.texts("[aria-current=step]").contains("Promoting"));
    enter("Abort operation 7");
    browser.awaitText("It is too late to abort this.");
    browser.press(Keys.ESCAPE);
    browser.awaitNoText("Hashes");
    assertEquals(browser.control("Shards"), browser.focused());
    browser.script("scrollTo(0, 0)"); // for axe-core, a link half under the top bar is too small
  }

  @Test
  void theLeadersMarkGoesToItsNewNodeAndThePageStaysWhereItIs() {
    open(new RecordedCluster(4).used());
    browser.screenshots("overview-healthy");
    var mark = browser.driver().findElement(By.cssSelector("#shard-3 .leader"));
    browser.script(
        "scrollTo(0, 100); getSelection().selectAllChildren(document.querySelector('.tile h2'))");
    node.show(new RecordedCluster(4).used().silent(3));
    browser.awaitText("Silent for 42 s");
    assertEquals(box("#shard-0 .leader").y, mark.getRect().y); // the same element, so it slides
    assertEquals("Requests", browser.script("return String(getSelection())"));
    assertNotEquals(0L, browser.script("return scrollY"));
    browser.script("scrollTo(0, 0)");
  }

  @Test
  void fiveHundredTwelveShardsOpenInTimeAndAKeyspaceOpensAlone() {
    node.show(new RecordedCluster(256, 255).used().moving("copying"));
    long start = System.nanoTime();
    browser.open(node.url(""));
    browser.await("512 columns", () -> browser.texts(".column").size() == 512);
    var took = Duration.ofNanos(System.nanoTime() - start);
    System.out.println("512 shards opened in " + took.toMillis() + " ms");
    assertTrue(took.toSeconds() < 20, "took " + took); // the aim is 2 s on a quiet machine
    assertEquals(List.of("0", "1"), browser.texts(".column text"), "the others are stripes");
    browser.screenshots("overview-512");

    browser.choose("Keyspace", "orders");
    browser.await("255 whole columns", () -> browser.texts(".column text").size() == 255);
    browser.tabTo("Shards");
    browser.press(Keys.END);
    browser.awaitText("Shard 511");
    browser.await("it is in view", () -> box("#shard-511").x < box("#panel").x);
    browser.click("Nodes");
  }

  @Test
  void aRefusalStaysInTheDialogAndALostAnswerIsCalledUnknown() {
    browser.allowInLog("status of (409|504)");
    open(new RecordedCluster(4).used());
    browser.driver().findElement(By.id("shard-1")).click();
    browser.click("Replace");
    browser.choose("Replica on", "102");
    browser.awaitText("kv shards replace 1 --node 2");
    node.proxy().answer("POST ", Answer.problem(409, "change-refused", "another one runs"));
    browser.click("Replace");
    browser.awaitText("Another one runs.");
    node.proxy().answer("POST ", Answer.problem(504, "outcome-unknown", "no answer in time"));
    browser.click("Replace");
    browser.awaitText("The change may have been made.");
    assertEquals(
        "POST /admin/shards/1/replace {\"node\":\"102\"}", node.proxy().changes().getLast());
  }

  @Test
  void aSuspectIsOfferedAsLeaderOnlyIfAllVotersAreSuspects() {
    String followers = "\"state\":\"follower\"";
    String suspects = "\"state\":\"suspect\"";
    String some = new RecordedCluster(1).toString().replace(followers, suspects);
    node.show(some);
    browser.open(node.url("#/overview?shard=1"));
    browser.click("Transfer leadership");
    browser.awaitText("No follower is up to date.");
    node.show(some.replace("\"state\":\"leader\"", suspects));
    browser.awaitText("Suspect · leader");
    browser.click("Transfer leadership");
    browser.control("New leader");
    assertEquals(List.of("demo-2 (suspect)", "demo-3 (suspect)"), browser.texts("dialog option"));
  }

  @Test
  void aDroppedKeyspaceIsCalledDropped() {
    node.show(new RecordedCluster(2, 2).toString().replace("\"orders\"", "\"orders~1\""));
    browser.open(node.url("#/overview?shard=3"));
    browser.awaitText("orders (dropped)");
    assertFalse(browser.text().contains("~"), browser::text);
    browser.screenshots("overview-dropped");
    browser.click("Table");
    browser.control("Table of shards");
    assertFalse(browser.text().contains("~"), browser::text);
  }

  @Test
  void shardsThatOwnNoKeysAreCountedApartAsInTheSentenceOnHealth() {
    open(new RecordedCluster(6).inPhase(2, "planned").inPhase(4, "absorbed"));
    browser.awaitText("5 shards on 4 nodes, 1 more being created, 1 merged and being removed");
    assertEquals(List.of("4 shards"), browser.texts(".grid-groups small"));
    browser.screenshots("overview-resharding");
  }

  private void open(RecordedCluster cluster) {
    node.show(cluster);
    browser.open(node.url(""));
    browser.await("the grid is drawn", () -> !browser.texts(".column").isEmpty());
  }

  private void enter(String control) {
    browser.tabTo(control);
    browser.press(Keys.ENTER);
  }

  private Rectangle box(String css) {
    return browser.driver().findElement(By.cssSelector(css)).getRect();
  }
}
