package dev.kvorum.operator.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.live.FakeNodes.Answer;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Users and tokens behind the nodes' admin ports. */
final class FakeUsers {

  /** The part of each token that must appear nowhere but in its Secret. */
  static final String SECRET = "thesecretpart";

  private static final JsonMapper JSON = new JsonMapper();

  private final SortedMap<String, ObjectNode> users = new TreeMap<>();
  private int tokensMade;
  private int writes;
  private boolean isOneSilent;
  private boolean readsAreStale;
  private boolean refusesGivenTokens;

  synchronized boolean has(String name) {
    return users.containsKey(name);
  }

  synchronized JsonNode user(String name) {
    return users.get(name).deepCopy();
  }

  synchronized List<String> tokens(String name) {
    return users.get(name).path("tokens").findValuesAsText("id");
  }

  synchronized int tokensMade() {
    return tokensMade;
  }

  /** How often a user was put. */
  synchronized int writes() {
    return writes;
  }

  /** While true, the node with ordinal 2 confirms no change. */
  synchronized void silenceOne(boolean isSilent) {
    isOneSilent = isSilent;
  }

  /** From now on the nodes refuse a token that a request brings. */
  synchronized void refuseGivenTokens() {
    refusesGivenTokens = true;
  }

  /** While true, reads know no user, as those of a node that is cut off. */
  synchronized void makeReadsStale(boolean areStale) {
    readsAreStale = areStale;
  }

  /**
   * @param path the words after {@code /admin}
   */
  synchronized Answer answer(String method, List<String> path, byte[] body) throws IOException {
    if (path.size() == 1) {
      ObjectNode all = JSON.createObjectNode();
      all.putArray("users").addAll(users.values());
      return new Answer(200, all.toString());
    }
    String name = path.get(1);
    return switch (method + " " + path.getFirst()) {
      case "GET users" ->
          has(name) && !readsAreStale ? new Answer(200, users.get(name).toString()) : missing();
      case "PUT users" ->
          path.size() > 2
              ? limit(name, JSON.readTree(body))
              : put(name, (ObjectNode) JSON.readTree(body));
      case "POST users" -> add(name, JSON.readTree(body));
      case "DELETE users" ->
          users.remove(name) == null ? missing() : changed(JSON.createObjectNode());
      case "DELETE tokens" -> revoke(name);
      default -> new Answer(405, "{}");
    };
  }

  private Answer put(String name, ObjectNode user) {
    if (user.findValuesAsText("prefix").stream()
        .anyMatch(each -> each.getBytes(UTF_8).length > 256)) {
      return Answer.problem(400, "A prefix has up to 256 bytes.");
    }
    writes++;
    user.put("name", name);
    user.set("tokens", has(name) ? users.get(name).path("tokens") : JSON.createArrayNode());
    user.set("limits", has(name) ? users.get(name).get("limits") : null);
    users.put(name, user);
    return changed(user.deepCopy());
  }

  private Answer limit(String name, JsonNode limits) {
    users.get(name).set("limits", limits);
    return changed(users.get(name).deepCopy());
  }

  private Answer add(String name, JsonNode request) {
    String note = request.path("note").asText();
    if (!request.has("token")) {
      return token(name, note);
    }
    return refusesGivenTokens
        ? Answer.problem(400, "'token' is not known here.")
        : token(name, note, request.path("token").asText().split("_")[1]);
  }

  synchronized Answer token(String name, String note) {
    return token(name, note, "%012x".formatted(++tokensMade));
  }

  private Answer token(String name, String note, String id) {
    ((ArrayNode) users.get(name).path("tokens")).addObject().put("id", id).put("note", note);
    return changed(
        JSON.createObjectNode().put("id", id).put("token", "kvt_" + id + "_" + SECRET + "_crc"));
  }

  synchronized Answer revoke(String id) {
    for (ObjectNode user : users.values()) {
      int index = user.path("tokens").findValuesAsText("id").indexOf(id);
      if (index >= 0) {
        ((ArrayNode) user.path("tokens")).remove(index);
        return changed(JSON.createObjectNode());
      }
    }
    return missing();
  }

  private Answer changed(ObjectNode answer) {
    ArrayNode silent = answer.putArray("silentNodes");
    if (isOneSilent) {
      silent.addObject().put("id", "7").put("ordinal", 2);
    }
    return new Answer(200, answer.toString());
  }

  private static Answer missing() {
    return Answer.problem(404, "There is no such user or token.");
  }
}
