package dev.kvorum.kvnode.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The part of kubectl's {@code -o jsonpath} that the plugin uses. */
final class JsonPaths {
  private static final Pattern PART =
      Pattern.compile("\\{range (.*?)}(.*?)\\{end}|\\{\"\\\\n\"}|\\{(.*?)}");
  private static final Pattern STEP =
      Pattern.compile(
          "\\.(?<member>(?:\\\\\\.|[^.\\[])+)|\\[\\*]|\\[\\?\\(@\\.(?<key>\\w+)==\"(?<value>\\w+)\"\\)]");

  private JsonPaths() {}

  static String print(String template, JsonNode object) {
    return PART.matcher(template).replaceAll(part -> Matcher.quoteReplacement(print(part, object)));
  }

  private static String print(MatchResult part, JsonNode object) {
    if (part.group(1) != null) {
      return find(part.group(1), object)
          .map(item -> print(part.group(2), item))
          .collect(Collectors.joining());
    }
    return part.group(3) == null
        ? "\n"
        : find(part.group(3), object)
            .map(found -> found.isValueNode() ? found.asText() : found.toString())
            .collect(Collectors.joining(" "));
  }

  private static Stream<JsonNode> find(String path, JsonNode object) {
    List<JsonNode> found = List.of(object);
    for (Matcher step = STEP.matcher(path); step.find(); ) {
      found = found.stream().flatMap(node -> follow(step, node)).toList();
    }
    return found.stream();
  }

  private static Stream<JsonNode> follow(Matcher step, JsonNode node) {
    if (step.group("member") != null) {
      return Stream.ofNullable(node.get(step.group("member").replace("\\", "")));
    }
    String key = step.group("key");
    return node.valueStream()
        .filter(item -> key == null || item.path(key).asText().equals(step.group("value")));
  }
}
