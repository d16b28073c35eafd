package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.http.RawConnection.Response;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.ProblemType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The OpenAPI document agrees with the services. They list what they know when they refuse an
 * unknown name.
 */
class OpenApiTest {

  @AutoClose private static final TestServers SERVERS = new TestServers();

  /** It changes the meaning of a path. */
  private static final Set<String> PARAMETERS_LEFT_OUT = Set.of("key64");

  /** Those of the admin port, of methods that no operation has, and of lines only. */
  private static final Set<ProblemType> PROBLEMS_LEFT_OUT =
      Set.of(
          ProblemType.USER_NOT_FOUND,
          ProblemType.TOKEN_NOT_FOUND,
          ProblemType.NOT_IN_CLUSTER,
          ProblemType.CHANGE_REFUSED,
          ProblemType.TRANSFER_REFUSED,
          ProblemType.NOT_SAFE_TO_STOP,
          ProblemType.CUT_IN_USE,
          ProblemType.CUT_GONE,
          ProblemType.METHOD_NOT_ALLOWED,
          ProblemType.NOT_DONE);

  private static JsonNode document;

  @BeforeAll
  static void fetch() throws IOException {
    document = Json.parse(SERVERS.client("GET /openapi.json").body());
  }

  @Test
  void itNeedsNoToken(@TempDir Path folder) throws IOException {
    try (var closed = new ClosedServers(folder, AccessMode.ENFORCED)) {
      assertEquals(document, Json.parse(closed.ports.client("GET /openapi.json").body()));
    }
  }

  @Test
  void itHasEveryPathOfTheClientPort() throws IOException {
    assertEquals(
        listed("This port serves (.*): see", SERVERS.client("GET /unknown")),
        sorted(names(document.path("paths")).map(path -> "/" + path.split("/", -1)[1])));
  }

  @Test
  void eachPathHasItsMethodsAndEachMethodItsParameters() throws IOException {
    for (var path : document.path("paths").properties()) {
      String target =
          path.getKey().replace("{keyspace}", "default").replaceFirst("\\{(key|probe)}", "live");
      Set<String> methods =
          sorted(names(path.getValue()).filter(name -> !name.equals("parameters")));
      String allowed = SERVERS.client("OPTIONS " + target).header("allow").toLowerCase(Locale.ROOT);
      Set<String> real = sorted(Stream.of(allowed.split(", ")));
      real.removeAll(List.of("head", "options"));
      assertEquals(real, sorted(methods.stream().filter(method -> !method.equals("head"))), target);
      for (String method : methods) {
        // The response to a HEAD has no body.
        String request = method.replace("head", "get").toUpperCase(Locale.ROOT) + " " + target;
        Set<String> known = known(SERVERS.client(request + "?unknown=1"));
        known.removeAll(PARAMETERS_LEFT_OUT);
        assertEquals(known, queryParameters(path.getValue().path(method)), method + " " + target);
      }
    }
  }

  @Test
  void aLineHasTheMembersAndOperationsOfABatch() throws IOException {
    JsonNode members = document.at("/components/schemas/Line/properties");
    assertEquals(
        known(SERVERS.client("POST /kv/default", "{\"unknown\":1}")), sorted(names(members)));
    assertEquals(
        known(SERVERS.client("POST /kv/default", "{\"op\":\"unknown\"}")),
        sorted(members.at("/op/enum").valueStream().map(JsonNode::asText)));
  }

  @Test
  void everyProblemIsNamedUnderItsStatusAndNoOther() {
    Set<String> described = new TreeSet<>();
    for (JsonNode responses : document.path("paths").findValues("responses")) {
      for (var response : responses.properties()) {
        JsonNode resolved = resolved(response.getValue());
        if (resolved.path("content").has("application/problem+json")) {
          Pattern.compile("`([a-z-]+)`")
              .matcher(resolved.path("description").asText())
              .results()
              .forEach(name -> described.add(name.group(1) + " " + response.getKey()));
        }
      }
    }
    assertEquals(
        sorted(
            Stream.of(ProblemType.values())
                .filter(type -> !PROBLEMS_LEFT_OUT.contains(type))
                .map(type -> type.slug() + " " + type.status().code())),
        described);
  }

  private static Set<String> queryParameters(JsonNode operation) {
    return sorted(
        operation
            .path("parameters")
            .valueStream()
            .map(OpenApiTest::resolved)
            .filter(parameter -> parameter.path("in").asText().equals("query"))
            .map(parameter -> parameter.path("name").asText()));
  }

  private static JsonNode resolved(JsonNode node) {
    return node.has("$ref") ? document.requiredAt(node.path("$ref").asText().substring(1)) : node;
  }

  private static Set<String> known(Response refusal) {
    return refusal.text().contains("takes no parameters")
        ? new TreeSet<>()
        : listed("Known ones: ([^.]*)", refusal);
  }

  private static Set<String> listed(String pattern, Response refusal) {
    var list = Pattern.compile(pattern).matcher(refusal.text());
    assertTrue(list.find(), refusal::text);
    return sorted(Stream.of(list.group(1).split(", ")));
  }

  private static Stream<String> names(JsonNode object) {
    return object.properties().stream().map(member -> member.getKey());
  }

  private static Set<String> sorted(Stream<String> names) {
    return names.collect(Collectors.toCollection(TreeSet::new));
  }
}
