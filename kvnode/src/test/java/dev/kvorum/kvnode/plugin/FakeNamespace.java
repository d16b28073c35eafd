package dev.kvorum.kvnode.plugin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** The objects of one namespace, and the commands of kubectl that read and change them. */
final class FakeNamespace {
  static final String CLAIM = "persistentvolumeclaim";
  static final String VOLUME = "persistentvolume";

  private static final YAMLMapper YAML = new YAMLMapper();

  private final Map<String, ObjectNode> objects = new TreeMap<>();
  private int version;

  /** The verbs that the user may not use, each with its resource, as in "patch secrets". */
  List<String> forbidden = List.of();

  /** kubectl ends with 1 and this message. */
  static final class Refusal extends RuntimeException {
    Refusal(String message) {
      super(message);
    }
  }

  /** A call of kubectl. */
  record Call(List<String> words, String input) {
    boolean isChange() {
      return !List.of("get", "logs", "auth").contains(words.getFirst());
    }

    /** Empty if the option isn't given. */
    String option(String name) {
      int at = words.indexOf(name);
      return at >= 0
          ? words.get(at + 1)
          : words.stream()
              .filter(word -> word.startsWith(name + "="))
              .map(word -> word.substring(name.length() + 1))
              .findFirst()
              .orElse("");
    }

    String kind() {
      return words.get(1).replaceFirst("((?<=class)es|(?<!clas)s)?(\\.kvorum\\.dev)?$", "");
    }

    /** Empty if the call is about all objects that its selectors choose. */
    String name() {
      return words.get(2).startsWith("-") ? "" : words.get(2);
    }

    @Override
    public String toString() {
      return String.join(" ", words);
    }
  }

  static ObjectNode yaml(String text, Object... values) {
    return (ObjectNode) parse(text.formatted(values));
  }

  static String text(JsonNode object, String pointer) {
    return object == null ? "" : object.at(pointer).asText();
  }

  static String name(JsonNode object) {
    return text(object, "/metadata/name");
  }

  /** Null if there is no such object. */
  ObjectNode find(String kind, String name) {
    return objects.get(kind + "/" + name);
  }

  List<ObjectNode> all(String kind) {
    return objects.values().stream().filter(object -> kind(object).equals(kind)).toList();
  }

  ObjectNode create(ObjectNode object) {
    if (objects.putIfAbsent(key(object), object) != null) {
      throw new Refusal(key(object) + " already exists");
    }
    String next = String.valueOf(++version);
    metadata(object).put("uid", "uid-" + next).put("resourceVersion", next).put("generation", 1);
    return object;
  }

  /** Applies a merge patch. */
  void merge(ObjectNode object, String patch, Object... values) {
    change(object, changed -> merge(changed, yaml(patch, values)));
  }

  void remove(ObjectNode object) {
    objects.remove(key(object));
  }

  /** A claim is only marked, because pods may still use it. */
  void delete(ObjectNode object) {
    if (kind(object).equals(CLAIM)) {
      merge(object, "metadata: {deletionTimestamp: now}");
    } else {
      remove(object);
    }
  }

  /** Returns what kubectl prints. */
  String run(Call call) {
    String template = call.option("-o").replaceFirst("^jsonpath=", "");
    List<String> words = call.words();
    switch (words.getFirst()) {
      case "auth" -> {
        if (forbidden.contains(words.get(2) + " " + words.get(3))) {
          throw new Refusal("never");
        }
        return "always";
      }
      case "logs" -> {
        return text(find("pod", words.get(1)), "/log");
      }
      case "get" -> {
        ObjectNode list = yaml("{}");
        List<ObjectNode> found = select(call);
        list.putArray("items").addAll(found);
        return call.name().isEmpty()
            ? JsonPaths.print(template, list)
            : found.stream().map(one -> JsonPaths.print(template, one)).findFirst().orElse("");
      }
      case "create" -> {
        return JsonPaths.print(template, create((ObjectNode) parse(call.input())));
      }
      case "replace" -> {
        return JsonPaths.print(template, replace((ObjectNode) parse(call.input())));
      }
      case "patch" -> select(call).forEach(object -> patch(object, call));
      case "label" -> select(call).forEach(object -> label(object, call));
      case "delete" -> select(call).forEach(this::delete);
      default -> throw new AssertionError("kubectl " + call);
    }
    return "";
  }

  private List<ObjectNode> select(Call call) {
    if (call.name().isEmpty()) {
      return all(call.kind()).stream()
          .filter(
              object ->
                  matches(
                      call.option("--selector"),
                      label -> object.at("/metadata/labels").path(label).asText()))
          .filter(
              object ->
                  matches(
                      call.option("--field-selector"),
                      field -> text(object, "/" + field.replace('.', '/'))))
          .toList();
    }
    ObjectNode found = find(call.kind(), call.name());
    if (found == null && !call.words().contains("--ignore-not-found")) {
      throw new Refusal(call.name() + " not found");
    }
    return found == null ? List.of() : List.of(found);
  }

  private static boolean matches(String selector, Function<String, String> values) {
    return Arrays.stream(selector.split(","))
        .filter(term -> !term.isEmpty())
        .map(term -> term.startsWith("!") ? term.substring(1) + "=" : term)
        .allMatch(
            term -> {
              String[] sides = term.split("!?=", -1);
              return values.apply(sides[0]).equals(sides[1]) != term.contains("!=");
            });
  }

  private ObjectNode replace(ObjectNode wanted) {
    ObjectNode object = objects.get(key(wanted));
    expectVersion(object, text(wanted, "/metadata/resourceVersion"));
    change(object, changed -> changed.set("data", wanted.get("data")));
    return object;
  }

  private void label(ObjectNode object, Call call) {
    expectVersion(object, call.option("--resource-version"));
    merge(object, "metadata: {labels: {%s}}", call.words().get(3).replace("=", ": "));
  }

  private void patch(ObjectNode object, Call call) {
    if (call.option("--type").equals("merge")) {
      merge(object, "%s", call.option("-p"));
      return;
    }
    for (JsonNode step : parse(call.option("-p"))) {
      String path = text(step, "/path");
      if (text(step, "/op").equals("add")) {
        String member = path.substring("/spec/".length());
        change(object, changed -> changed.withObject("/spec").set(member, step.get("value")));
      } else if (!text(object, path).equals(text(step, "/value"))) {
        throw new Refusal("the test of " + path + " has failed");
      }
    }
  }

  private static void expectVersion(ObjectNode object, String expected) {
    if (!expected.isEmpty() && !expected.equals(text(object, "/metadata/resourceVersion"))) {
      throw new Refusal("the object has been modified");
    }
  }

  private void change(ObjectNode object, Consumer<ObjectNode> change) {
    ObjectNode before = object.deepCopy();
    change.accept(object);
    if (!object.path("spec").equals(before.path("spec"))) {
      metadata(object).put("generation", before.at("/metadata/generation").asInt() + 1);
    }
    if (!object.equals(before)) {
      metadata(object).put("resourceVersion", String.valueOf(++version));
    }
  }

  private static void merge(ObjectNode object, JsonNode patch) {
    patch.forEachEntry(
        (name, value) -> {
          if (value.isNull()) {
            object.remove(name);
          } else if (value.isObject()) {
            merge(object.withObjectProperty(name), value);
          } else {
            object.set(name, value);
          }
        });
  }

  private static ObjectNode metadata(ObjectNode object) {
    return object.withObject("/metadata");
  }

  private static String kind(ObjectNode object) {
    return text(object, "/kind").toLowerCase(Locale.ROOT);
  }

  private static String key(ObjectNode object) {
    return kind(object) + "/" + name(object);
  }

  private static JsonNode parse(String text) {
    try {
      return YAML.readTree(text);
    } catch (JsonProcessingException e) {
      throw new AssertionError(text, e);
    }
  }
}
