package dev.kvorum.kvnode.cli.shell;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.kvorum.client.Version;
import dev.kvorum.kvnode.text.Base64Text;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One JSON object on one line. It uses only Jackson's streaming API: its object mapper would double
 * a command's start time.
 */
public final class JsonLine {

  private final Map<String, Object> members = new LinkedHashMap<>();

  public JsonLine text(String name, String value) {
    members.put(name, value);
    return this;
  }

  public JsonLine text(String name, Optional<String> value) {
    value.ifPresent(present -> text(name, present));
    return this;
  }

  /**
   * As text where the bytes are UTF-8, else as {@code name64} in base64url: the HTTP API does the
   * same.
   */
  public JsonLine bytes(String name, byte[] value) {
    try {
      return text(
          name, StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString());
    } catch (CharacterCodingException binary) {
      return text(name + "64", Base64Text.of(value));
    }
  }

  /** Adds nothing where a proxy has removed the ETag. */
  public JsonLine etag(Version version) {
    return version.isKnown() ? text("etag", "\"" + version + "\"") : this;
  }

  public JsonLine number(String name, Optional<Long> value) {
    value.ifPresent(present -> members.put(name, present));
    return this;
  }

  /** Adds a member that is true. */
  public JsonLine flag(String name) {
    members.put(name, true);
    return this;
  }

  public String end() {
    var text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.writeStartObject();
      for (Map.Entry<String, Object> member : members.entrySet()) {
        json.writeObjectField(member.getKey(), member.getValue());
      }
      json.writeEndObject();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return text.toString();
  }
}
