package dev.kvorum.kvnode.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes take the page's requests, and the page understands their answers. */
@Tag("browser")
class LiveOverviewTest {

  @RegisterExtension private final Browser browser = new Browser();
  @AutoClose private ProcessCluster cluster;

  @Test
  void theButtonsWorkAndKilledNodesAreSeenAlsoWithoutAMajority(@TempDir Path folder)
      throws IOException, InterruptedException {
    cluster = ProcessCluster.ready(folder, 3);
    browser.allowInLog("status of (409|503)");
    browser.open("http://127.0.0.1:" + cluster.adminPort(0) + "/console/#/overview?shard=1");
    browser.awaitText("All 3 nodes answer");

    confirm("Transfer leadership", "Transfer");
    browser.awaitText("was asked to lead shard 1.");
    confirm("Replace", "Replace");
    browser.click("Activity");
    browser.await(
        "the replacement is done",
        () -> browser.texts("tr").stream().anyMatch(row -> row.matches("(?s)Replace .*Done.*")));

    browser.click("Overview");
    confirm("Compare", "Compare");
    browser.await("equal", () -> browser.texts(".verdict .figure").equals(List.of("Equal")));

    String name = cluster.admin(2, "GET", "/admin/status").path("name").asText();
    browser.click("Nodes");
    confirm("Drain " + name, "Drain");
    browser.awaitText("Drain is blocked");
    browser.awaitText(name + " can't be emptied before another node is there");
    browser.screenshots("nodes-drain-blocked");
    confirm("Undrain " + name, "Undrain");
    browser.control("Drain " + name);

    browser.click("Overview");
    cluster.kill(2);
    browser.awaitText(name + " is silent.");
    awaitAllColumns(".at-risk:has(.silent):has(.leader[opacity='1'])");
    cluster.kill(1);
    awaitAllColumns(".unavailable:has(.leader[opacity='0'])");
    assertEquals(List.of("Live"), browser.texts(".freshness"));
  }

  @Test
  void whenItsNodeDiesThePageLeadsToTheConsoleOfAnother(@TempDir Path folder)
      throws IOException, InterruptedException {
    cluster = new ProcessCluster(folder, 3, "rocksdb", List.of());
    cluster.awaitReady();
    String name = cluster.admin(2, "GET", "/admin/status").path("name").asText();
    browser.allowInLog("net::ERR_");
    browser.open("http://127.0.0.1:" + cluster.adminPort(0) + "/console/#/nodes");
    browser.await(
        "all nodes are ready",
        () -> browser.texts("td .badge").equals(List.of("Ready", "Ready", "Ready")));

    cluster.kill(0);
    browser.awaitText("Open this page on another node");
    assertEquals(2, browser.texts(".why-stale a").size());
    browser.screenshots("nodes-own-node-dead");
    browser.click(name);

    browser.awaitText("2 of 3 nodes answer");
    assertEquals("" + cluster.adminPort(2), browser.script("return location.port"));
  }

  /** Tries again as a user would: an election disables a button, or has a request refused. */
  private void confirm(String opener, String button) {
    browser.await(
        "'" + opener + "' opens a dialog",
        () -> {
          browser.click(opener);
          return !browser.texts("dialog").isEmpty();
        });
    browser.click(button);
    browser.await(
        "'" + button + "' is accepted",
        () -> {
          if (!browser.texts("dialog .problem .danger").isEmpty()) {
            browser.click(button);
          }
          return browser.texts("dialog").isEmpty();
        });
  }

  private void awaitAllColumns(String css) {
    browser.await(
        "all columns are " + css,
        () ->
            !browser.texts(".column").isEmpty()
                && browser.texts(".column:not(" + css + ")").isEmpty());
  }
}
