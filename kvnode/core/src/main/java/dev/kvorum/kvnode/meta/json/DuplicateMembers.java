package dev.kvorum.kvnode.meta.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Refuses JSON that gives one member two different values, of which Jackson would keep the last.
 * Jackson's strict mode would also refuse a harmless repetition of the same value.
 */
public final class DuplicateMembers {

  private static final JsonFactory JSON = new JsonFactory();

  private DuplicateMembers() {}

  /** Throws {@link JsonParseException} for such a member at any depth, and for invalid JSON. */
  public static void refuse(byte[] json) throws IOException {
    try (JsonParser parser = JSON.createParser(json)) {
      if (parser.nextToken() != null) {
        value(parser);
      }
    }
  }

  private static Object value(JsonParser parser) throws IOException {
    if (parser.hasToken(JsonToken.START_OBJECT)) {
      return members(parser);
    }
    if (!parser.hasToken(JsonToken.START_ARRAY)) {
      return parser.getText();
    }
    List<Object> items = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      items.add(value(parser));
    }
    return items;
  }

  private static Map<String, Object> members(JsonParser parser) throws IOException {
    Map<String, Object> members = new HashMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      parser.nextToken();
      Object value = value(parser);
      Object earlier = members.put(name, value);
      if (earlier != null && !earlier.equals(value)) {
        throw new JsonParseException(
            parser, "'" + name + "' is given twice with different values: give it once.");
      }
    }
    return members;
  }
}
