package dev.kvorum.kvnode.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.console.ConsoleProxy.Answer;
import dev.kvorum.kvnode.http.console.ConsoleFiles;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What holds for each page of the console, with recorded answers. */
@Tag("browser")
class AllPagesTest {

  @RegisterExtension private final Browser browser = new Browser();
  @AutoClose private final RecordedNode node = new RecordedNode();

  @Test
  void eachPageShowsAClusterWithASilentNode() {
    String rows =
        """
        {"rows":[{"folder":"carts/"},{"key":"greeting","bytes":5},{"key":"lock","bytes":8,"ttlMs":90000}]}""";
    node.proxy().answer("GET /kv/default", Answer.json(rows));
    node.show(new RecordedCluster(4, 2).used().silent(3).moving("copying"));
    shoot("nodes", "3 of 4 nodes answer", "silent");
    shoot("keyspaces", "orders", "silent");
    shoot("keys/default", "greeting", "silent");
    shoot("activity", "Reshard default to 4 shards", "silent");
    browser.awaitText("demo-3 is to be emptied.");

    browser.click("Warnings");
    awaitEvents("demo-3 is silent.");
    browser.choose("Shard", "2");
    browser.click("Clear the filters");
    browser.type("Search", "ELECTION");
    awaitEvents("demo-2 leads shard 2 after an election.");
  }

  @Test
  void aNewClusterHasEmptyStatesAndLaterEventsAreAddedOnce() {
    node.show(new RecordedCluster(1));
    shoot("overview", "No samples yet", "empty");
    shoot("activity", "No events yet", "empty");

    String used = new RecordedCluster(1).used().toString();
    node.show(used);
    browser.awaitText("demo-3 is silent.");
    String later =
        used.replace("\"complete\":true", "\"complete\":false")
            .replace("\"id\":\"c\",\"ageMillis\":41500", "\"id\":\"d\",\"ageMillis\":0")
            .replace("42000", "500000")
            .replace("demo-2 leads", "demo-1 leads");
    node.proxy().answer(RecordedNode.OVERVIEW + "?since=c-1", Answer.json(later));
    awaitEvents(
        "demo-1 leads shard 2 after an election.",
        "demo-2 leads shard 2 after an election.",
        "demo-3 is silent.",
        "Shard 1 was split; shard 3 has a part of its keys.");
  }

  @Test
  void namesWithMarkupOrWithoutABlankStayTextAndBreakNoLayout() {
    String markup = "<img src=x>";
    String endless = "W".repeat(1024);
    node.show(
        new RecordedCluster(4, 2)
            .used()
            .silent(3)
            .moving("copying")
            .toString()
            .replace("demo-0", markup + "\\u202e\\n")
            .replaceAll("demo-3|orders|(?<=\"zone\":\")b|demo(?=\")", endless));
    for (String page : List.of("overview?shard=1", "nodes", "activity")) {
      shoot(page, markup + "\\u202e\\n", "odd-names");
      assertEquals(List.of(), browser.texts("main img"));
    }
  }

  @Test
  void aStalledStandbyShowsItsLagAndItsCauseAsText() {
    node.show(new RecordedCluster(4, 2).withStalledStandby("<img src=x>\n" + "W".repeat(400)));

    for (String page : List.of("overview", "keyspaces")) {
      shoot(page, "<img src=x>\\n", "standby");
      List.of("Stalled", "5 min").forEach(browser::awaitText);
      assertEquals(List.of(), browser.texts("main img"));
      assertFalse(browser.text().contains("being restored"));
    }
    browser.awaitText("Retired");
    assertEquals("true", browser.control("Change default").getDomAttribute("aria-disabled"));
    assertFalse(browser.text().contains("orders+1"));
  }

  @Test
  void thePageKeysSendsNoRequestForARetiredKeyspace() {
    var requests = new AtomicInteger();
    node.proxy()
        .intercept(
            "GET /kv/",
            _ -> {
              requests.incrementAndGet();
              return Answer.json("{\"rows\":[]}");
            });
    node.show(new RecordedCluster(4, 2).withStalledStandby("its copier has ended"));
    browser.open(node.url("#/keyspaces"));
    browser.awaitText("Retired");

    browser.click("Keys");

    browser.awaitText("This keyspace isn’t served here");
    browser.screenshots("keys-retired");
    assertEquals(0, requests.get());

    node.show(new RecordedCluster(4, 2));
    browser.await("the page lists the keys after a switch", () -> requests.get() > 0);
  }

  @Test
  void topShowsUsersAndKeepsKeysText() {
    String top =
        """
        {"seconds":60,"missingNodes":["3"],
         "users":[{"name":"reports",%1$s,"holds":{"request-bytes":3145728,"watches":60},
                   "refusalsByLimit":{"large-writes":12}}],
         "keyspaces":[{"name":"default",%1$s,"holds":{},"refusalsByLimit":{}}],
         "keys":[{"keyspace":"default","key":"<img src=x>%2$s",%1$s},{"keyspace":"default",%1$s}]}"""
            .formatted(
                "\"counts\":{\"requests\":54000,\"bytes\":220000000,\"refusals\":12}",
                "W".repeat(1000));
    node.show(new RecordedCluster(4, 2).used().silent(3));
    node.proxy().answer("GET /admin/top", Answer.json(top));
    shoot("top", "Not counted: demo-3", "busy");
    browser.awaitText("<img src=x>");
    browser.awaitText("A key that you may not read");
    browser.awaitText("large-writes");
    assertEquals(List.of(), browser.texts("main img"));

    node.proxy().answer("GET /admin/top?sort=bytes", Answer.json(top.replace("reports", "videos")));
    browser.click("Bytes");
    browser.awaitText("videos");
  }

  @Test
  void oldDataTurnsGreyWhileTheNodeHangsAndRecovers() {
    var cluster = new RecordedCluster(4).used();
    node.show(cluster);
    browser.open(node.url(""));
    browser.await("the grid is drawn", () -> !browser.texts(".column").isEmpty());
    Object current = colorOf(".column .leader");

    var answer = new CompletableFuture<Answer>();
    node.proxy().intercept(RecordedNode.OVERVIEW, _ -> answer.join());
    try {
      browser.awaitText("No answer since");
      assertTrue(browser.text().contains("Last known: All 4 nodes answer"));
      assertNotEquals(current, colorOf(".column .leader"));
      assertEquals(colorOf(".muted"), colorOf(".column .leader"));
    } finally {
      answer.complete(Answer.json(cluster.toString()));
    }
    browser.awaitNoText("No answer since");
    assertEquals(current, colorOf(".column .leader"));
  }

  @Test
  void aUserWhoMayOnlyLookIsToldWhichRightIsMissing() {
    node.grant("view");
    node.show(new RecordedCluster(4).used().moving("copying"));
    browser.open(node.url("#/overview?shard=2"));
    List.of("Compare", "Transfer leadership", "Move", "Replace", "Abort operation 7")
        .forEach(this::assertNeedsOperate);
    browser.click("Nodes");
    assertNeedsOperate("Drain demo-1");
    browser.click("Drain demo-1");
    browser.awaitText("You have “view”.");
    assertEquals(List.of(), browser.texts("dialog"));

    node.grant("operate");
    browser.awaitText("Admin level: operate");
    browser.click("Drain demo-1");
    browser.control("Drain");
  }

  @Test
  void onKubernetesAPageWithoutItsNodeShowsTheCommandForAnotherConsole() {
    browser.allowInLog("status of 502");
    String name = "\"name\":\"demo\"";
    node.show(new RecordedCluster(1).toString().replace(name, name + ",\"namespace\":\"shop\""));
    browser.open(node.url(""));
    browser.awaitText("All 4 nodes answer");
    node.proxy().answer("GET /admin/", new Answer(502, Map.of(), new byte[0]));
    browser.awaitText("kubectl kv console -n shop --cluster demo");
  }

  @Test
  void aFailedAndAForbiddenOverviewSayWhy() {
    browser.allowInLog("status of (403|503)");
    node.proxy().answer(RecordedNode.OVERVIEW, Answer.problem(503, "not-ready", "it waits"));
    browser.open(node.url(""));
    browser.awaitText("It waits.");
    browser.check();
    node.show(new RecordedCluster(1));
    browser.awaitText("All 4 nodes answer");

    node.proxy().answer(RecordedNode.OVERVIEW, Answer.problem(403, "forbidden", "no level"));
    browser.awaitText("You may not see this");
    assertFalse(browser.text().contains("demo"));
    node.show(new RecordedCluster(1));
    browser.click("Try again");
    browser.awaitText("All 4 nodes answer");
  }

  @Test
  void aFileOfAnotherBuildReloadsThePage() {
    browser.allowInLog("status of 404");
    var requests = new AtomicInteger();
    node.proxy()
        .intercept(
            "GET /console/" + ConsoleFiles.bundled().build() + "/grid/plot.js",
            files ->
                requests.incrementAndGet() == 1
                    ? Answer.problem(404, "path-not-found", "another build")
                    : files.ask());
    node.show(new RecordedCluster(1));
    browser.open(node.url(""));
    browser.awaitText("All 4 nodes answer");
    assertEquals(2, requests.get());
  }

  private void shoot(String page, String awaited, String state) {
    browser.open(node.url("#/" + page));
    String name = page.split("[/?]")[0];
    browser.await(name, () -> browser.texts("h1").toString().equalsIgnoreCase("[" + name + "]"));
    browser.awaitText(awaited);
    browser.screenshots(name + "-" + state);
  }

  private void awaitEvents(String... texts) {
    browser.await(
        "the events are " + List.of(texts),
        () -> browser.texts(".events td.wide").equals(List.of(texts)));
  }

  private void assertNeedsOperate(String button) {
    assertEquals("true", browser.control(button).getDomAttribute("aria-disabled"), button);
    assertTrue(browser.control(button).getDomAttribute("title").contains("“operate”"), button);
  }

  private Object colorOf(String css) {
    return browser.script(
        "return getComputedStyle(document.querySelector(arguments[0])).color", css);
  }
}
