package dev.kvorum.kvnode.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.console.ConsoleProxy.Answer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Administers keyspaces of real nodes. */
@Tag("browser")
class KeyspacesPageTest {

  @RegisterExtension private static final RealNodes NODES = new RealNodes();
  @RegisterExtension private final Browser browser = new Browser();
  @AutoClose private final ConsoleProxy proxy = new ConsoleProxy(NODES.cluster().adminPort(0), "");

  @Test
  void aKeyspaceIsCreatedChangedReshardedDroppedAndBroughtBack() {
    browser.open(NODES.url() + "#/keyspaces");
    browser.click("New keyspace");
    browser.type("Name", "orders");
    browser.choose("Engine", "lmdb");
    browser.type("Default TTL", "2h");
    browser.type("Quota", "1Gi");
    browser.screenshots("keyspaces-create");
    browser.click("Create");
    browser.control("orders");
    assertEquals(
        List.of("lmdb", "2h", "1073741824"), read("orders", "engine", "defaultTtl", "quotaBytes"));
    var client = new OtherClient(NODES.cluster().clientPort(0), "orders");
    client.put("a", "kept");

    browser.click("Change orders");
    NODES.cluster().admin(0, "PUT", "/admin/keyspaces/orders", "{\"history\":\"1h\"}");
    browser.type("Default TTL", "");
    browser.click("Save");
    browser.click("Reshard orders");
    assertEquals(List.of("0s", "1h"), read("orders", "defaultTtl", "history"));
    browser.type("Shards", "2");
    browser.click("Reshard");
    browser.control("2: the shards of orders");

    String dropped = "orders~" + read("orders", "id").getFirst();
    browser.click("Drop orders");
    assertEquals("true", browser.control("Drop").getDomAttribute("aria-disabled"));
    browser.type("Type orders to confirm", "orders");
    browser.click("Drop");
    browser.control("Undrop " + dropped);
    NODES.create("orders", "{}");
    browser.control("Drop orders");
    browser.screenshots("keyspaces");

    browser.click("Undrop " + dropped);
    browser.type("Type orders to confirm", "orders");
    browser.click("Replace");
    browser.control("2: the shards of orders");
    browser.await("it serves", () -> read("orders", "phase").contains("active"));
    assertEquals(Optional.of("kept"), client.get("a"));
  }

  @Test
  void theCommandsDoTheSame() throws IOException {
    browser.open(NODES.url() + "#/keyspaces");
    browser.click("New keyspace");
    browser.type("Name", "pasted");
    browser.choose("Engine", "memory");
    browser.choose("Replicas", "1");
    browser.type("History", "5m");
    runCommand();
    browser.click("Change pasted");
    browser.type("Quota", "3Mi");
    runCommand();
    browser.click("Reshard pasted");
    browser.type("Shards", "2");
    runCommand();
    assertEquals(
        List.of("memory", "1", "5m", "3145728", "2"),
        read("pasted", "engine", "replicationFactor", "history", "quotaBytes", "shards"));

    String id = read("pasted", "id").getFirst();
    browser.click("Drop pasted");
    browser.control("Drop");
    Shell.run(Shell.commandOf(browser) + " --yes"); // kv would ask, too
    browser.click("Cancel");
    browser.click("Undrop pasted~" + id);
    runCommand();
    assertEquals(List.of("pasted"), read(id, "name"));
  }

  @Test
  void aSwitchMakesAKeyspaceReadOnlyAndItsCommandEndsThat() throws IOException {
    NODES.create("frozen", "{}");
    browser.open(NODES.url() + "#/keyspaces");
    browser.click("Change frozen");
    browser.click("Read-only");
    browser.screenshots("keyspaces-read-only");
    browser.click("Save");
    browser.awaitText("Writes are refused");
    assertEquals(List.of("true"), read("frozen", "readOnly"));

    browser.click("Change frozen");
    browser.click("Read-only");
    runCommand();
    assertEquals(List.of("false"), read("frozen", "readOnly"));
  }

  @Test
  void mistakesAreExplainedAtTheirFields() {
    browser.allowInLog("status of 412");
    browser.open(NODES.url() + "#/keyspaces");
    browser.click("New keyspace");
    browser.type("Name", "default");
    browser.type("Default TTL", "abc");
    browser.type("History", "8d");
    assertEquals(
        List.of(
            "A keyspace has this name already. Choose another one.",
            "Write a number with its unit, as 90s, 15m or 7d, or none.",
            "Choose a time from 1m to 7d."),
        fieldErrors());
    assertEquals("true", browser.control("Create").getDomAttribute("aria-disabled"));
    browser.screenshots("keyspaces-mistakes");

    browser.type("Name", "raced");
    browser.type("Default TTL", "1m");
    browser.type("History", "");
    NODES.create("raced", "{}");
    browser.click("Create");
    browser.await("the name is refused", () -> fieldErrors().toString().contains("already"));
    assertEquals(List.of("0s"), read("raced", "defaultTtl"));
  }

  @Test
  void theForecastOfAReshardingHasAllItsSteps() {
    NODES.create("uneven", "{\"shards\":6,\"engine\":\"memory\"}");
    browser.open(proxy.url() + "#/keyspaces");
    browser.click("Reshard uneven");
    browser.awaitText("It has these shards already.");
    browser.type("Shards", "7");
    browser.awaitText("This takes 6 splits and 5 merges. On the way it has up to 12 shards.");
    browser.screenshots("keyspaces-reshard");
    browser.type("Shards", "3");
    browser.awaitText("This takes 3 merges.");

    browser.allowInLog("status of 409");
    proxy.answer("GET /admin/keyspaces/", Answer.problem(409, "change-refused", "it has no room"));
    browser.type("Shards", "9");
    browser.await("the refusal is shown", () -> fieldErrors().equals(List.of("It has no room.")));
  }

  @Test
  void theOverviewNamesAFullKeyspaceUntilItsQuotaIsRaised() throws IOException {
    NODES.create("tight", "{}").put("a", "more than a byte");
    NODES.cluster().admin(0, "PUT", "/admin/keyspaces/tight", "{\"quotaBytes\":1}");
    browser.open(NODES.url());
    browser.awaitText("Keyspace tight is full and refuses puts");
    browser.screenshots("overview-full");
    Shell.run(browser.texts(".headline code").getFirst());
    browser.awaitNoText("Keyspace tight is");
  }

  private List<String> fieldErrors() {
    return browser.texts("dialog label:has([aria-invalid]) small");
  }

  private void runCommand() throws IOException {
    Shell.run(Shell.commandOf(browser));
    browser.click("Cancel");
  }

  private static List<String> read(String keyspace, String... members) {
    JsonNode json = NODES.cluster().admin(0, "GET", "/admin/keyspaces/" + keyspace);
    return Stream.of(members).map(member -> json.path(member).asText()).toList();
  }
}
