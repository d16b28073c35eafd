package dev.kvorum.client.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads the members of a JSON object as text; that of an object, an array or null is empty. Only
 * this class and {@link JsonLines} use Jackson, so a get or put that succeeds starts faster without
 * it.
 */
final class JsonTexts {

  static final JsonFactory JSON = new JsonFactory();

  private JsonTexts() {}

  /** Returns no members for a body that is not JSON. */
  static Map<String, String> orNone(byte[] body) {
    try {
      return read(body);
    } catch (IOException notJson) {
      return Map.of();
    }
  }

  static Map<String, String> read(byte[] document) throws IOException {
    try (JsonParser json = JSON.createParser(document)) {
      return readNext(json);
    }
  }

  static Map<String, String> readNext(JsonParser json) throws IOException {
    Map<String, String> members = new HashMap<>();
    if (json.nextToken() == JsonToken.START_OBJECT) {
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        json.nextToken();
        members.put(name, json.getValueAsString(""));
        json.skipChildren();
      }
    }
    return members;
  }
}
