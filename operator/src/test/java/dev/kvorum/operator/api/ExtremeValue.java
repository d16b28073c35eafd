package dev.kvorum.operator.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One extreme value in one field of a resource. The cases come from the schemas of the committed
 * CRDs, so a new field is tried without a change here.
 *
 * @param path the names of members from {@code spec} or {@code status} on, with {@link #ITEM} for
 *     the item of a list
 */
public record ExtremeValue(String kind, List<String> path, JsonNode value) {

  private static final String ITEM = "[0]";
  private static final YAMLMapper YAML = new YAMLMapper();
  private static final JsonNode VALID_SPECS = read(new File("src/test/resources/valid-specs.yaml"));

  /** Longer than the longest name that Jackson reads by default. */
  private static final String LONG = "a".repeat(60_000);

  private static final String ODD = "../ ü%\n" + (char) 0x7f + (char) 0x80;

  private static final List<Object> NUMBERS =
      List.of(
          0,
          -1,
          Integer.MAX_VALUE,
          Integer.MAX_VALUE + 1L,
          Integer.MIN_VALUE - 1L,
          Long.MAX_VALUE,
          BigInteger.TEN.pow(30));

  /** A schema doesn't say which texts are quantities, durations, schedules or times. */
  private static final List<Object> WRONG_FORMS =
      List.of(
          "0",
          "-1",
          "2GB",
          "Gi",
          "999999999Ei",
          "1e9999",
          "999999999d",
          "999999999h",
          "61 * * * *",
          "9999-99-99T99:99:99Z");

  private static final Pattern QUOTED_WORD = Pattern.compile("'([a-z][-a-z]*)'");

  /**
   * @param part {@code spec} or {@code status}
   */
  public static List<ExtremeValue> allOf(String part) {
    return Arrays.stream(new File("../manifests").listFiles((_, name) -> name.endsWith("crd.yaml")))
        .sorted()
        .map(file -> read(file).path("spec"))
        .flatMap(
            crd -> {
              JsonNode schema = crd.at("/versions/0/schema/openAPIV3Schema/properties/" + part);
              return new Field(crd.at("/names/kind").asText(), List.of(part), schema).cases();
            })
        .toList();
  }

  /** A spec of this kind with nothing extreme in it. */
  public static ObjectNode validSpec(String kind) {
    return VALID_SPECS.required(kind).get(0).deepCopy();
  }

  /** The spec or the status with these values, which are of one kind. */
  public static JsonNode inContext(List<ExtremeValue> extremes) {
    JsonNode whole = JsonNodeFactory.instance.objectNode();
    for (ExtremeValue extreme : extremes) {
      whole = merged(whole, extreme.context());
    }
    for (ExtremeValue extreme : extremes) {
      whole = extreme.replaced(whole, extreme.below());
    }
    return whole;
  }

  /** Whether one spec can have both values, and neither switches the other's field off. */
  public boolean goesWith(ExtremeValue other) {
    int common = Math.min(path.size(), other.path.size());
    return kind.equals(other.kind)
        && !value.isBoolean()
        && !other.value.isBoolean()
        && !path.subList(0, common).equals(other.path.subList(0, common));
  }

  /** False if the API server has dropped the field from this resource. */
  public boolean isIn(JsonNode resource) {
    return depth(resource, path) == path.size();
  }

  public boolean isLong() {
    return hasLongKey() || value.asText().equals(LONG);
  }

  /** No CRD can refuse such a value in all maps: the API server finds the rule too costly. */
  public boolean hasLongKey() {
    return value.has(LONG);
  }

  /** As {@code spec.pod.tolerations[0].key}. */
  public String field() {
    return String.join(".", path).replace("." + ITEM, ITEM);
  }

  @Override
  public String toString() {
    return "%s %s = %.60s".formatted(kind, field(), value);
  }

  private List<String> below() {
    return path.subList(1, path.size());
  }

  private JsonNode context() {
    if (path.getFirst().equals("status")) {
      return JsonNodeFactory.instance.objectNode();
    }
    JsonNode closest =
        VALID_SPECS
            .required(kind)
            .valueStream()
            .max(Comparator.comparing(spec -> depth(spec, below())))
            .orElseThrow();
    ObjectNode spec = validSpec(kind).setAll((ObjectNode) closest.deepCopy());
    return spec.removeNulls();
  }

  /** Where both have a value that is no object, the first keeps its own. */
  private static JsonNode merged(JsonNode first, JsonNode second) {
    if (first instanceof ObjectNode object) {
      second.forEachEntry((name, member) -> object.set(name, merged(object.path(name), member)));
    }
    return first.isMissingNode() ? second : first;
  }

  /** How many steps of the path the node has. */
  private static int depth(JsonNode node, List<String> path) {
    JsonNode next = path.isEmpty() ? null : child(node, path.getFirst());
    return next == null || next.isMissingNode() ? 0 : 1 + depth(next, path.subList(1, path.size()));
  }

  private JsonNode replaced(JsonNode node, List<String> below) {
    if (below.isEmpty()) {
      return value.deepCopy();
    }
    String step = below.getFirst();
    JsonNode changed = replaced(child(node, step), below.subList(1, below.size()));
    if (step.equals(ITEM)) {
      return JsonNodeFactory.instance.arrayNode().add(changed);
    }
    return (node instanceof ObjectNode object ? object : JsonNodeFactory.instance.objectNode())
        .set(step, changed);
  }

  private static JsonNode child(JsonNode node, String step) {
    return step.equals(ITEM) ? node.path(0) : node.path(step);
  }

  private static JsonNode read(File file) {
    try {
      return YAML.readTree(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A field with its schema. */
  private record Field(String kind, List<String> path, JsonNode schema) {

    /** The cases of this field and of all fields below it. */
    Stream<ExtremeValue> cases() {
      Stream<ExtremeValue> below =
          schema.has("items")
              ? child(ITEM, schema.get("items")).cases()
              : schema
                  .path("properties")
                  .propertyStream()
                  .flatMap(each -> casesOfMember(each.getKey(), each.getValue()));
      return Stream.concat(with(extremes()), below);
    }

    /** The keys that a rule names are settings with forms of their own, as in {@code config}. */
    private Stream<ExtremeValue> casesOfMember(String name, JsonNode memberSchema) {
      Field member = child(name, memberSchema);
      JsonNode values = memberSchema.path("additionalProperties");
      if (values.isMissingNode()) {
        return member.cases();
      }
      String rules =
          schema
              .path("x-kubernetes-validations")
              .valueStream()
              .map(rule -> rule.path("rule").asText())
              .filter(rule -> rule.contains("self." + name))
              .collect(Collectors.joining());
      Stream<ExtremeValue> ofNamedKeys =
          QUOTED_WORD
              .matcher(rules)
              .results()
              .map(word -> word.group(1))
              .distinct()
              .map(key -> member.child(key, values))
              .flatMap(field -> Stream.concat(field.cases(), field.with(WRONG_FORMS.stream())));
      String anyKey = values.has("anyOf") ? "memory" : "a";
      return Stream.of(member.cases(), member.child(anyKey, values).cases(), ofNamedKeys)
          .flatMap(cases -> cases)
          .distinct();
    }

    private Stream<?> extremes() {
      if (schema.has("enum")) {
        return Stream.concat(schema.get("enum").valueStream(), Stream.of("unknown"));
      }
      return switch (schema.path("type").asText("quantity")) {
        case "boolean" -> Stream.of(true, false);
        case "integer" -> NUMBERS.stream();
        case "string" -> texts();
        case "quantity" -> Stream.of(NUMBERS, WRONG_FORMS, List.of("", LONG)).flatMap(List::stream);
        case "array" -> Stream.of(List.of(), Collections.singletonList(null), manyItems());
        case "object" ->
            schema.has("additionalProperties")
                ? Stream.of("", LONG, ODD).map(key -> Map.of(key, "1"))
                : Stream.of(Map.of());
        default -> throw new IllegalArgumentException("no extremes are known for " + schema);
      };
    }

    /** Only Kvorum's own fields have a description. Kubernetes parses the texts of the others. */
    private Stream<?> texts() {
      int longest = schema.path("maxLength").asInt(LONG.length());
      return Stream.concat(
          Stream.of("", ODD, "a".repeat(longest), LONG).distinct(),
          schema.has("description") ? WRONG_FORMS.stream() : Stream.empty());
    }

    private List<Object> manyItems() {
      Object item =
          switch (schema.at("/items/type").asText()) {
            case "object" -> Map.of();
            case "integer" -> 1;
            default -> "a";
          };
      return Collections.nCopies(schema.path("maxItems").asInt(200), item);
    }

    private Stream<ExtremeValue> with(Stream<?> values) {
      return values.map(value -> new ExtremeValue(kind, path, YAML.valueToTree(value)));
    }

    private Field child(String step, JsonNode childSchema) {
      List<String> longer = new ArrayList<>(path);
      longer.add(step);
      return new Field(kind, longer, childSchema);
    }
  }
}
