package dev.kvorum.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads an answer of the admin API into its record.
 *
 * <pre>{@code
 * long quota = AdminJson.read(json, KeyspaceInfo.class).quotaBytes();
 * }</pre>
 *
 * <p>Jackson's data binding would add to the start time of each command, and give null for a member
 * that an older node lacks.
 */
public final class AdminJson {

  private AdminJson() {}

  /**
   * Accepts any JSON: the caller has checked that the answer is a node's. A missing or null member
   * reads as "", 0, false, an empty list, map or {@code Optional}, or a record of those.
   */
  public static <T extends Record> T read(JsonNode json, Class<T> type) {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      values[i] = value(json.path(components[i].getName()), components[i].getGenericType());
    }
    try {
      return type.getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("can't create a " + type.getName(), e);
    }
  }

  private static Object value(JsonNode json, Type type) {
    if (type instanceof ParameterizedType container) {
      return container(json, container);
    }
    if (type == String.class) {
      return json.asText("");
    }
    if (type == long.class || type == Long.class) {
      return json.asLong();
    }
    if (type == int.class || type == Integer.class) {
      return json.asInt();
    }
    if (type == boolean.class || type == Boolean.class) {
      return json.asBoolean();
    }
    return read(json, ((Class<?>) type).asSubclass(Record.class));
  }

  private static Object container(JsonNode json, ParameterizedType type) {
    Type[] arguments = type.getActualTypeArguments();
    Type element = arguments[arguments.length - 1];
    if (type.getRawType() == Optional.class) {
      return json.isMissingNode() || json.isNull()
          ? Optional.empty()
          : Optional.of(value(json, element));
    }
    if (type.getRawType() == List.class) {
      return json.valueStream().map(each -> value(each, element)).toList();
    }
    if (type.getRawType() == Map.class) {
      Map<String, Object> map = new LinkedHashMap<>();
      json.forEachEntry((name, each) -> map.put(name, value(each, element)));
      return Collections.unmodifiableMap(map);
    }
    throw new IllegalArgumentException("can't read a " + type);
  }
}
