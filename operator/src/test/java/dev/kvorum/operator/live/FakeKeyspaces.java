package dev.kvorum.operator.live;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.live.FakeNodes.Answer;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;

/** Keyspaces behind the nodes' admin ports, which are made and changed at once. */
final class FakeKeyspaces {
  private static final JsonMapper JSON = new JsonMapper();

  private final SortedMap<String, ObjectNode> keyspaces = new TreeMap<>();
  private int created;

  synchronized boolean has(String name) {
    return keyspaces.containsKey(name);
  }

  /** Changes a setting past the operator. */
  synchronized void set(String name, String setting, String value) {
    keyspaces.get(name).put(setting, value);
  }

  synchronized String setting(String name, String setting) {
    return keyspaces.get(name).path(setting).asText();
  }

  synchronized Answer answer(String method, String name, byte[] body) throws IOException {
    return switch (method) {
      case "GET" -> has(name) ? new Answer(200, keyspaces.get(name).toString()) : missing(name);
      case "PUT" -> put(name, (ObjectNode) JSON.readTree(body));
      case "DELETE" -> drop(name);
      default -> new Answer(405, "{}");
    };
  }

  private Answer drop(String nameOrId) {
    return keyspaces.keySet().stream()
        .filter(name -> name.equals(nameOrId) || setting(name, "id").equals(nameOrId))
        .findFirst()
        .map(name -> new Answer(200, keyspaces.remove(name).toString()))
        .orElseGet(() -> missing(nameOrId));
  }

  private Answer put(String name, ObjectNode settings) {
    boolean isNew = !has(name);
    ObjectNode keyspace =
        keyspaces.computeIfAbsent(
            name,
            _ ->
                JSON.createObjectNode()
                    .put("name", name)
                    .put("id", String.valueOf(++created))
                    .put("phase", "active")
                    .put("engine", "rocksdb"));
    if (settings.has("engine") && !settings.path("engine").equals(keyspace.path("engine"))) {
      return Answer.problem(409, "Engine of a keyspace can't change.");
    }
    keyspace.setAll(settings);
    keyspace.put("shardsWanted", keyspace.path("shards").asInt(1));
    return new Answer(isNew ? 201 : 200, keyspace.toString());
  }

  private static Answer missing(String name) {
    return Answer.problem(404, "There is no keyspace " + name + ".");
  }
}
