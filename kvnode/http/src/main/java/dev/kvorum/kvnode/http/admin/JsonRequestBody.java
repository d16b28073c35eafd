package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.PreferredZones;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.stream.Stream;

/** Reads JSON bodies of admin requests; an unknown member is refused. */
final class JsonRequestBody {

  private static final String ENDS =
      "The body is an object such as {\"from\":\"2\",\"to\":\"3\"}, with ids or ordinals of nodes.";

  private static final String NODE =
      "The body is an object such as {\"node\":\"2\"}, with the id or ordinal of a node.";
  private static final String ZONES =
      "The body is an object such as {\"zones\":[\"a\",\"b\"]}; an empty list ends the preference.";

  private JsonRequestBody() {}

  static AdminBodies.Move move(ServerRequest request) {
    JsonNode body = read(request, AdminBodies.Move.class, ENDS);
    return new AdminBodies.Move(node(body.path("from"), ENDS), node(body.path("to"), ENDS));
  }

  static String node(ServerRequest request) {
    return node(read(request, AdminBodies.OnNode.class, NODE).path("node"), NODE);
  }

  private static String node(JsonNode named, String form) {
    if (!named.isTextual() && !named.isIntegralNumber()) {
      throw bad(form);
    }
    return named.asText();
  }

  static List<String> zones(ServerRequest request) {
    JsonNode zones = read(request, PreferredZones.class, ZONES).path("zones");
    if (!zones.isArray() || !zones.valueStream().allMatch(JsonNode::isTextual)) {
      throw bad(ZONES);
    }
    return zones.valueStream().map(JsonNode::asText).toList();
  }

  static JsonNode read(ServerRequest request, Class<? extends Record> known, String form) {
    return parse(BodyReader.read(request, HttpLimits.ADMIN_BODY_BYTES_MAX), known, form);
  }

  static JsonNode parse(byte[] body, Class<? extends Record> known, String form) {
    if (body.length == 0) {
      throw bad(form);
    }
    return check(Json.parse(body), known, form);
  }

  /** Refuses all but an object whose members the record has. */
  static JsonNode check(JsonNode json, Class<? extends Record> known, String form) {
    if (!json.isObject()) {
      throw bad(form);
    }
    json.fieldNames()
        .forEachRemaining(
            name -> {
              if (Stream.of(known.getRecordComponents())
                  .noneMatch(each -> each.getName().equals(name))) {
                throw bad("'" + QueryParameters.quoted(name) + "' is not known here. " + form);
              }
            });
    return json;
  }

  static Problem.ProblemException bad(String detail) {
    return Problem.of(ProblemType.BAD_BODY, detail).asException();
  }
}
