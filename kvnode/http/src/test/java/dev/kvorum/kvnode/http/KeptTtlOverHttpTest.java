package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.RaiseLevel;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Puts with {@code ttl=keep}, alone and in batches. */
class KeptTtlOverHttpTest {
  @AutoClose private final TestServers servers = new TestServers();

  @BeforeEach
  void putASession() throws IOException {
    servers.client("PUT /kv/default/session?ttl=1h", "old");
  }

  private Response batch(String query, String lines) throws IOException {
    return servers.client("POST /kv/default" + query, lines.replace('\'', '"'));
  }

  private void assertSessionIsNewAndExpires() throws IOException {
    Response read = servers.client("GET /kv/default/session");
    assertEquals(List.of("new", "3600000"), List.of(read.text(), read.header("kvorum-ttl-ms")));
  }

  @Test
  void aPutKeepsTheTtl() throws IOException {
    assertEquals(200, servers.client("PUT /kv/default/session?ttl=keep", "new").status());
    assertSessionIsNewAndExpires();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?atomic=true"})
  void aLineOfABatchKeepsTheTtl(String query) throws IOException {
    assertEquals(200, batch(query, "{'key':'session','value':'new','ttl':'keep'}").status());
    assertSessionIsNewAndExpires();
  }

  /** Below the level, a shard refuses a whole group for one such put. */
  @Test
  void suchLinesShareNoGroupWithOtherPuts() throws IOException {
    batch(
        "",
        """
        {'key':'a','value':'1'}
        {'key':'b','value':'2','ttl':'keep'}
        {'key':'c','value':'3'}
        {'key':'d','value':'4','ttl':'keep'}
        """);

    assertEquals(
        List.of(FeatureLevel.OLDEST, FeatureLevel.KEPT_TTLS),
        servers.store.groups.stream().map(WriteGroup::featureLevel).sorted().toList());
  }

  @Test
  void onlyAPutTakesKeepAndNotBesideAnotherTtl() throws IOException {
    for (Response refused :
        List.of(
            servers.client("PATCH /kv/default/session?ttl=keep"),
            servers.client("PATCH /kv/default/n?add=1&ttl=keep"),
            batch("", "{'op':'touch','key':'session','ttl':'keep'}"),
            batch("", "{'key':'session','value':'new','ttl':'keep','ttlMs':5}"))) {
      assertEquals(400, refused.status(), refused::text);
    }
    assertEquals("old", servers.client("GET /kv/default/session").text());
  }

  @Test
  void theRefusalOfAPutsTtlNamesKeep() throws IOException {
    for (Response refused :
        List.of(
            servers.client("PUT /kv/default/session?ttl=same", "new"),
            batch("", "{'key':'session','value':'new','ttl':'same'}"))) {
      assertTrue(refused.text().contains("or keep"), refused::text);
    }
  }

  @Test
  void aReadThatAsksForTheDeadlineTellsWhetherTheClusterKeepsTtls() throws IOException {
    String asking = "GET /kv/default/session\r\nKvorum-Want-Deadline: true";

    raiseLevel(FeatureLevel.KEPT_TTLS - 1);
    assertEquals("", servers.client(asking).header("kvorum-keeps-ttl"));

    raiseLevel(FeatureLevel.KEPT_TTLS);
    assertEquals("true", servers.client(asking).header("kvorum-keeps-ttl"));
    assertEquals("", servers.client("GET /kv/default/session").header("kvorum-keeps-ttl"));
  }

  private void raiseLevel(int level) {
    List<Long> nodes = servers.cluster.state().nodes().stream().map(NodeInfo::id).toList();
    servers.cluster.change(new RaiseLevel(level, nodes));
  }
}
