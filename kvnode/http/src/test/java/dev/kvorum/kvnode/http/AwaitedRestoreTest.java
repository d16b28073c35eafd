package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.Restores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster that waits for its backup tells every client to try again. */
@Timeout(600)
class AwaitedRestoreTest {

  private static final List<String> REQUESTS =
      List.of(
          "GET /kv/default/a",
          "PUT /kv/default/a",
          "DELETE /kv/absent/a",
          "GET /kv/default?prefix=a",
          "POST /kv/default",
          "GET /watch/default");

  @ParameterizedTest
  @EnumSource
  void anyTokenGets503(AccessMode mode, @TempDir Path folder) throws IOException {
    try (var servers = new ClosedServers(folder, mode)) {
      servers.ports.cluster.afterCommit = AwaitedRestoreTest::awaiting;
      String known = ClosedServers.bearer(servers.user("without-grants", AdminLevel.NONE));
      String unknown = ClosedServers.bearer(Token.generate(new SplittableRandom(1)));
      for (String token : List.of(known, unknown, "")) {
        for (String request : REQUESTS) {
          Response answer = servers.ports.client(request + token);
          assertEquals(503, answer.status(), request + token);
          assertTrue(answer.text().contains("being restored"), answer::text);
        }
      }
    }
  }

  private static ClusterState awaiting(ClusterState state) {
    try {
      var json = new JsonMapper();
      var tree = (ObjectNode) json.readTree(MetaJson.encode(state));
      tree.set(
          "restores", json.readTree(MetaJson.encode(new Restores(List.of(), List.of(), 0, "r"))));
      return MetaJson.decode(json.writeValueAsBytes(tree), ClusterState.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
