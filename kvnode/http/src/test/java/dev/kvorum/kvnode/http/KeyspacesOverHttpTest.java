package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.meta.KeyspaceStep.Purge;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keyspaces are made, changed, dropped and restored on the admin port. */
class KeyspacesOverHttpTest {
  @AutoClose private TestServers servers;

  @BeforeEach
  void start() throws IOException {
    servers = new TestServers();
  }

  private String put(int status, String name, String body) throws IOException {
    return answered(status, servers.admin("PUT /admin/keyspaces/" + name, body));
  }

  @Test
  void aKeyspaceIsMadeWithTheSettingsOfTheFirst() throws IOException {
    GoldenFiles.HTTP.check("keyspace-created.json", put(201, "orders", "{}"));
    put(200, "orders", "{}");
    String custom =
        put(
            201,
            "sessions",
            "{\"mode\":\"raft\",\"shards\":4,\"engine\":\"memory\",\"replicationFactor\":1,"
                + "\"defaultTtl\":\"30m\",\"quotaBytes\":1000000}");
    assertTrue(custom.contains("\"shards\":4"), custom);
    assertTrue(custom.contains("\"defaultTtl\":\"30m\",\"quotaBytes\":1000000"), custom);
    GoldenFiles.HTTP.check("keyspaces.json", answered(200, servers.admin("GET /admin/keyspaces")));
  }

  @Test
  void settingsThatAreLeftOutStay() throws IOException {
    put(201, "orders", "{\"defaultTtl\":\"1h\"}");
    String changed = put(200, "orders", "{\"quotaBytes\":5}");
    assertTrue(changed.contains("\"defaultTtl\":\"1h\",\"quotaBytes\":5"), changed);
    assertTrue(put(200, "1", "{\"defaultTtl\":\"none\"}").contains("\"defaultTtl\":\"0s\""));
    assertTrue(put(202, "orders", "{\"shards\":2,\"quotaBytes\":6}").contains("operation"));
    assertEquals(6, servers.cluster.state().keyspace("orders").orElseThrow().quotaBytes());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "keyspaces/orders | {'shards':2.0,'engine':'memory','replicationFactor':3,'defaultTtl':'1h','history':'1h','quotaBytes':1e9}",
        "keyspaces/carts | {'mode':'leaderless','shards':2,'replicationFactor':3,'defaultTtl':'0s','history':'0s','quotaBytes':0}",
        "users/ada | {'grants':[{'keyspace':'default','may':['read']}]}",
        "leader-zones | {'zones':[]}",
        "topology | {'machines':{'m1':'a'},'spreadOverZones':false}"
      })
  void aRepeatedPutSucceeds(String resource, String body) throws IOException {
    assertEquals(
        2, servers.admin("PUT /admin/" + resource, body.replace('\'', '"')).status() / 100);

    answered(200, servers.admin("PUT /admin/" + resource, body.replace('\'', '"')));
  }

  @Test
  void theReplicationFactorOfARaftKeyspaceCanChange() throws IOException {
    put(201, "orders", "{\"shards\":2}");
    String lowered = put(200, "orders", "{\"replicationFactor\":1}");
    assertTrue(lowered.contains("\"replicationFactor\":1,"), lowered);
    assertTrue(lowered.contains("\"replicationPending\":2"), lowered);
    assertTrue(
        put(200, "orders", "{\"replicationFactor\":3}").contains("\"replicationPending\":0"));
    put(201, "carts", "{\"mode\":\"leaderless\",\"shards\":1}");
    put(200, "carts", "{\"replicationFactor\":3}");
    servers
        .admin("PUT /admin/keyspaces/carts", "{\"replicationFactor\":1}")
        .assertSays(409, "leaderless keyspace can't change");
  }

  @Test
  void onlyMetaConfirmsAReplicationFactorThatThisNodeHasAlready() throws IOException {
    servers.cluster.forcedOutcome = Optional.of(new Outcome.NoLeader());

    put(503, "default", "{\"replicationFactor\":3}");
  }

  @Test
  void conditionsTellMakingFromChanging() throws IOException {
    String onlyMake = "PUT /admin/keyspaces/orders HTTP/1.1\r\nIf-None-Match: *";
    String onlyChange = "PUT /admin/keyspaces/orders HTTP/1.1\r\nIf-Match: *";
    send(onlyChange, "{}").assertSays(404, "there is default");
    answered(201, send(onlyMake, "{}"));
    send(onlyMake, "{}").assertSays(412, "already");
    answered(200, send(onlyChange, "{\"quotaBytes\":5}"));
    send(onlyChange.replace("*", "\"7\""), "{}").assertSays(400, "no ETag");
  }

  private Response send(String head, String body) throws IOException {
    return servers.admin(head.replace(" HTTP/1.1", ""), body);
  }

  @Test
  void aDroppedKeyspaceCanBeRestoredUntilItIsDeleted() throws IOException {
    put(201, "orders", "{}");
    servers.admin("DELETE /admin/keyspaces/orders").assertSays(400, "confirm");
    GoldenFiles.HTTP.check(
        "keyspace-dropped.json",
        answered(200, servers.admin("DELETE /admin/keyspaces/orders?confirm=orders&keep=1h")));
    servers.admin("GET /admin/keyspaces/orders").assertSays(404, "There is no keyspace orders");
    put(201, "orders", "{}");
    servers.admin("POST /admin/keyspaces/1/undrop").assertSays(409, "already");
    servers.admin("PUT /admin/keyspaces/orders~1", "{}").assertSays(409, "undrop it first");
    answered(200, servers.admin("DELETE /admin/keyspaces/orders?confirm=orders&keep=0h"));
    String restored = answered(200, servers.admin("POST /admin/keyspaces/orders~1/undrop"));
    assertTrue(restored.contains("\"name\":\"orders\""), restored);
    answered(200, servers.admin("DELETE /admin/keyspaces/orders?confirm=orders&keep=1d"));
    answered(200, servers.admin("DELETE /admin/keyspaces/1?confirm=1&keep=0h"));
    servers.cluster.change(new Purge(1, FakeCluster.NOW_MILLIS));
    servers.admin("POST /admin/keyspaces/1/undrop").assertSays(404, "There is no keyspace 1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "PUT /admin/keyspaces/Orders        | {}                        | 400 | a-z",
        "PUT /admin/keyspaces/a_b           | {}                        | 400 | a-z",
        "PUT /admin/keyspaces/9             | {}                        | 400 | a-z",
        "PUT /admin/keyspaces/x             | {\"shards\":0}            | 400 | 1 to 256",
        "PUT /admin/keyspaces/x             | {\"shards\":true}         | 400 | whole number",
        "PUT /admin/keyspaces/x             | {\"replicationFactor\":2} | 400 | odd",
        "PUT /admin/keyspaces/x             | {\"replicationFactor\":5} | 409 | 4 can take",
        "PUT /admin/keyspaces/x             | {\"engine\":\"sqlite\"}   | 400 | rocksdb",
        "PUT /admin/keyspaces/x             | {\"mode\":\"fast\"}       | 400 | raft",
        "PUT /admin/keyspaces/x             | {\"defaultTtl\":\"1\"}    | 400 | such as 30s",
        "PUT /admin/keyspaces/x             | {\"quotaBytes\":-1}       | 400 | a number of bytes",
        "PUT /admin/keyspaces/x             | {\"watch\":\"1h\"}        | 400 | not known here",
        "PUT /admin/keyspaces/x             | {\"history\":\"1s\"}      | 400 | 1m to 7d",
        "PUT /admin/keyspaces/x?shards=1    | {}                        | 400 | no parameters",
        "PUT /admin/keyspaces/default       | {\"engine\":\"memory\"}   | 409 | can't change",
        "PUT /admin/keyspaces/default | {\"replicationFactor\":2,\"quotaBytes\":1} | 400 | odd",
        "PUT /admin/keyspaces/default | {\"replicationFactor\":5,\"quotaBytes\":1} | 409 | 4 can take",
        "PUT /admin/keyspaces/default | {\"replicationFactor\":1,\"shards\":0} | 400 | 1 to 256",
        "DELETE /admin/keyspaces/default    |                           | 409 | can't be dropped",
        "DELETE /admin/keyspaces/x?confirm=x |                          | 404 | there is default",
        "POST /admin/keyspaces/default/undrop |                         | 409 | isn't dropped",
        "GET /admin/keyspaces?x=1           |                           | 400 | x"
      })
  void badInputIsRejectedWithAHint(String request, String body, int status, String says)
      throws IOException {
    long before = servers.cluster.state().version();
    servers.admin(request, body == null ? "" : body).assertSays(status, says);
    assertEquals(before, servers.cluster.state().version(), "nothing was changed");
  }

  @ParameterizedTest
  @CsvSource({"keep=90m, whole hours", "keep=31d, to 30d", "keep=x, whole hours", "hold=1h, keep"})
  void anImpossibleTimeToKeepIsRefused(String parameter, String says) throws IOException {
    put(201, "orders", "{}");
    servers
        .admin("DELETE /admin/keyspaces/orders?confirm=orders&" + parameter)
        .assertSays(400, says);
  }

  private static String answered(int status, Response response) {
    assertEquals(status, response.status(), response::text);
    return response.text();
  }
}
