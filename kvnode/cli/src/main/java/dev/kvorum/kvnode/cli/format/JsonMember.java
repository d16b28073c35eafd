package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import dev.kvorum.kvnode.text.WholeNumber;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A member of a JSON object.
 *
 * @param type the first token of its value
 * @param text the content of a string, or the JSON of any other value
 */
record JsonMember(String name, JsonToken type, String text) {

  static final JsonFactory JSON = new JsonFactory();

  static JsonMember string(String name, String text) {
    return new JsonMember(name, JsonToken.VALUE_STRING, text);
  }

  boolean isString() {
    return type == JsonToken.VALUE_STRING;
  }

  boolean isNull() {
    return type == JsonToken.VALUE_NULL;
  }

  /** Whether it has more than the null, 0 or "" that programs write for an absent value. */
  boolean isSet() {
    return !isNull() && !text.isEmpty() && !digits().equals("0");
  }

  /** The text, but of a {@link WholeNumber} only the digits. */
  String digits() {
    return type == JsonToken.VALUE_NUMBER_FLOAT
        ? WholeNumber.ofFloat(text).map(Object::toString).orElse(text)
        : text;
  }

  JsonMember renamed(String newName) {
    return new JsonMember(newName, type, text);
  }

  /** An object with these members, in one line. */
  static String toJson(List<JsonMember> members) {
    var bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      json.writeStartObject();
      for (JsonMember member : members) {
        json.writeFieldName(member.name());
        if (member.isString()) {
          json.writeString(member.text());
        } else {
          json.writeRawValue(member.text());
        }
      }
      json.writeEndObject();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
