package dev.kvorum.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The members of a JSON object. A missing or null member reads as "", 0, false or empty. */
record JsonMembers(JsonNode json) {

  String text(String name) {
    return json.path(name).asText("");
  }

  long longValue(String name) {
    return json.path(name).asLong();
  }

  int intValue(String name) {
    return json.path(name).asInt();
  }

  boolean flag(String name) {
    return json.path(name).asBoolean();
  }

  JsonMembers object(String name) {
    return new JsonMembers(json.path(name));
  }

  Optional<String> optionalText(String name) {
    return member(name).map(JsonNode::asText);
  }

  Optional<Long> optionalLong(String name) {
    return member(name).map(JsonNode::asLong);
  }

  Optional<Integer> optionalInt(String name) {
    return member(name).map(JsonNode::asInt);
  }

  Optional<Boolean> optionalFlag(String name) {
    return member(name).map(JsonNode::asBoolean);
  }

  <T> Optional<T> optional(String name, Function<JsonMembers, T> reader) {
    return member(name).map(JsonMembers::new).map(reader);
  }

  List<String> texts(String name) {
    return json.path(name).valueStream().map(JsonNode::asText).toList();
  }

  <T> List<T> list(String name, Function<JsonMembers, T> reader) {
    return json.path(name).valueStream().map(JsonMembers::new).map(reader).toList();
  }

  <T> Optional<List<T>> optionalList(String name, Function<JsonMembers, T> reader) {
    return member(name).map(present -> list(name, reader));
  }

  Map<String, Long> longsByName(String name) {
    return byName(name, JsonNode::asLong);
  }

  Map<String, String> textsByName(String name) {
    return byName(name, JsonNode::asText);
  }

  private <T> Map<String, T> byName(String name, Function<JsonNode, T> read) {
    Map<String, T> values = new LinkedHashMap<>();
    json.path(name).forEachEntry((key, value) -> values.put(key, read.apply(value)));
    return Collections.unmodifiableMap(values);
  }

  private Optional<JsonNode> member(String name) {
    return json.hasNonNull(name) ? Optional.of(json.path(name)) : Optional.empty();
  }
}
