package dev.kvorum.operator.api;

import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonMappingException.Reference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/** Reads a spec or a status without those of its members that have an unusable value. */
final class LenientReader {

  private static final int QUOTED_CHARS_MAX = 80;

  /** Of a label, an annotation or a resource: a prefix of 253 characters, a slash and 63 more. */
  private static final int KEY_CHARS_MAX = 317;

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .addMixIn(Quantity.class, CheckedQuantity.class)
          .addModule(new SimpleModule().addKeyDeserializer(String.class, new KeyReader()))
          .build();

  @JsonDeserialize(using = Quantities.QuantityReader.class)
  private interface CheckedQuantity {}

  private LenientReader() {}

  /**
   * @param name of the object in its resource, which begins the names of its fields
   * @param problems gets one sentence for each member that is left out
   */
  static <T> T read(String name, JsonNode json, Class<T> type, Consumer<String> problems) {
    JsonNode usable = json.deepCopy();
    while (true) {
      try {
        return JSON.treeToValue(usable, type);
      } catch (IOException e) {
        // The API server stores only objects here, and an empty object can always be read.
        if (!(e instanceof JsonMappingException failure)
            || failure.getPath().isEmpty()
            || ((ObjectNode) usable).remove(failure.getPath().getFirst().getFieldName()) == null) {
          throw new UncheckedIOException(e);
        }
        problems.accept(problem(name, json, failure));
      }
    }
  }

  private static String problem(String name, JsonNode json, JsonMappingException failure) {
    StringBuilder field = new StringBuilder(name);
    JsonNode value = json;
    for (Reference step : failure.getPath()) {
      String member = step.getFieldName();
      field.append(member == null ? "[" + step.getIndex() + "]" : "." + shortened(member));
      value = member == null ? value.path(step.getIndex()) : value.path(member);
    }
    String flaw =
        switch (failure.getCause()) {
          case InputCoercionException number when number.getTargetType() == int.class ->
              "is beyond the range of this field, which ends at " + Integer.MAX_VALUE;
          case UnusableValueException unusable -> unusable.getMessage();
          case null, default -> "is not a value that this version of the operator can read";
        };
    return "%s: %s %s".formatted(field, shortened(value.toString()), flaw);
  }

  private static String shortened(String text) {
    return text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
  }

  /** The API server can't parse an apply with a very long key, and then names no field. */
  private static final class KeyReader extends KeyDeserializer {
    @Override
    public String deserializeKey(String key, DeserializationContext context) {
      if (key.length() > KEY_CHARS_MAX) {
        throw new UnusableValueException("has a key of over " + KEY_CHARS_MAX + " characters");
      }
      return key;
    }
  }
}
