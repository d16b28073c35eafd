package dev.kvorum.operator.api;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.function.BiConsumer;

/**
 * Adds the limits of Java's types to a generated schema. Annotations can't do that for the types of
 * Kubernetes that a spec embeds, and a new field gets its limits without anybody thinking of them.
 */
final class SchemaLimits {

  private static final JsonMapper JSON = new JsonMapper();

  /**
   * The API server estimates the cost of a rule as if each quantity filled a whole request, and
   * refuses a CRD with a rule for more than 15 of them.
   */
  private static final int QUANTITIES_MAX = 12;

  private SchemaLimits() {}

  static void addToSpec(JsonNode schema, Class<?> type) {
    visit(schema, JSON.constructType(type), SchemaLimits::addFormat);
    visit(schema, JSON.constructType(type), SchemaLimits::addLimits);
  }

  /** Only the operator writes a status. */
  static void addToStatus(JsonNode schema, Class<?> type) {
    visit(schema, JSON.constructType(type), SchemaLimits::addFormat);
  }

  private static void visit(JsonNode schema, JavaType type, BiConsumer<ObjectNode, JavaType> add) {
    if (schema.has("items")) {
      visit(schema.get("items"), type.getContentType(), add);
    } else if (schema.has("additionalProperties")) {
      visit(schema.get("additionalProperties"), type.getContentType(), add);
    } else if (schema.has("properties")) {
      for (var member : JSON.getSerializationConfig().introspect(type).findProperties()) {
        visit(schema.get("properties").required(member.getName()), member.getPrimaryType(), add);
      }
    }
    add.accept((ObjectNode) schema, type);
  }

  private static void addFormat(ObjectNode schema, JavaType type) {
    if (type.hasRawClass(Integer.class)) {
      schema.put("format", "int32");
    } else if (type.hasRawClass(Long.class)) {
      schema.put("format", "int64");
    }
  }

  private static void addLimits(ObjectNode schema, JavaType type) {
    if (type.hasRawClass(Integer.class)) { // the API server doesn't check the format
      schema.put("minimum", Integer.MIN_VALUE).put("maximum", Integer.MAX_VALUE);
    } else if (type.hasRawClass(Quantity.class)) {
      schema.put("minimum", 0).put("pattern", Quantities.FORMAT);
    } else if (type.isMapLikeType() && type.getContentType().hasRawClass(Quantity.class)) {
      // These are the quantities that users write most, so a sentence replaces the exact pattern.
      schema
          .put("maxProperties", QUANTITIES_MAX)
          .withObjectProperty("additionalProperties")
          .put("pattern", Quantities.LIMITS)
          .putArray("x-kubernetes-validations")
          .addObject()
          .put("rule", "isQuantity(string(self))")
          .put("message", "each amount must be " + Quantities.FORM);
    }
  }
}
