package dev.kvorum.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;

/** Builds JSON that has a member for each component of a record, each with its own value. */
final class SampleJson {

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final int bit;
  private int count;

  /**
   * @param bit of a value's number, which a boolean takes: any two booleans differ for some bit
   */
  SampleJson(int bit) {
    this.bit = bit;
  }

  JsonNode of(Type type) {
    if (type instanceof ParameterizedType container) {
      Type[] arguments = container.getActualTypeArguments();
      JsonNode element = of(arguments[arguments.length - 1]);
      if (container.getRawType() == List.class) {
        return JSON.arrayNode().add(element);
      }
      return container.getRawType() == Map.class ? JSON.objectNode().set("7", element) : element;
    }
    if (type instanceof Class<?> record && record.isRecord()) {
      ObjectNode json = JSON.objectNode();
      for (RecordComponent component : record.getRecordComponents()) {
        json.set(component.getName(), of(component.getGenericType()));
      }
      return json;
    }
    count++;
    if (type == boolean.class || type == Boolean.class) {
      return JSON.booleanNode((count >> bit & 1) == 1);
    }
    return type == String.class ? JSON.textNode("text " + count) : JSON.numberNode(count);
  }
}
