package dev.kvorum.kvnode.http.common;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.meta.json.DuplicateMembers;
import dev.kvorum.kvnode.text.WholeNumber;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** JSON of the admin port: members in insertion order, with one line feed at the end. */
public final class Json {

  public static final Header CONTENT_TYPE =
      HeaderValues.createCached(HeaderNames.CONTENT_TYPE, "application/json");

  /** Without the charset, Python's {@code requests} guesses one. */
  public static final Header LINES_CONTENT_TYPE =
      HeaderValues.createCached(HeaderNames.CONTENT_TYPE, "application/x-ndjson; charset=utf-8");

  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  private Json() {}

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  public static ArrayNode array() {
    return JsonNodeFactory.instance.arrayNode();
  }

  /** A record with the names of its components. */
  public static JsonNode of(Record value) {
    return MAPPER.valueToTree(value);
  }

  public static HttpResponse.Whole answer(Status status, JsonNode body) {
    return answer(status, bytes(body));
  }

  /** For a body that is encoded already. */
  public static HttpResponse.Whole answer(Status status, byte[] body) {
    return new HttpResponse.Whole(status, List.of(CONTENT_TYPE, CacheControl.NO_CACHE), body);
  }

  public static JsonNode parse(byte[] text) {
    try (JsonParser parser = MAPPER.createParser(text)) {
      JsonNode value = MAPPER.readTree(parser);
      if (parser.nextToken() != null) {
        throw notJson("it has more than one value.");
      }
      DuplicateMembers.refuse(text);
      return value == null ? MissingNode.getInstance() : withIntegers(value);
    } catch (IOException e) {
      throw notJson(summary(e));
    } catch (NumberFormatException _) {
      throw notJson("a number is out of range.");
    }
  }

  /** Replaces each {@link WholeNumber} by an integer, at any depth. */
  private static JsonNode withIntegers(JsonNode json) {
    if (json instanceof ObjectNode object) {
      object.properties().forEach(member -> member.setValue(withIntegers(member.getValue())));
    }
    for (int i = 0; json instanceof ArrayNode array && i < array.size(); i++) {
      array.set(i, withIntegers(array.get(i)));
    }
    return json.isBigDecimal()
        ? WholeNumber.ofFloat(json.asText()).<JsonNode>map(LongNode::valueOf).orElse(json)
        : json;
  }

  private static Problem.ProblemException notJson(String reason) {
    return Problem.of(ProblemType.BAD_BODY, "The body is not JSON: " + reason).asException();
  }

  private static String summary(IOException e) {
    return e instanceof JsonProcessingException syntax ? summary(syntax) : "it cannot be read.";
  }

  /** The parser's message without what only the parser's users understand. */
  public static String summary(JsonProcessingException e) {
    return e.getOriginalMessage().replaceAll(" \\(start marker at .*|, from `[^`]*`", "");
  }

  public static byte[] bytes(JsonNode body) {
    return (body + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
