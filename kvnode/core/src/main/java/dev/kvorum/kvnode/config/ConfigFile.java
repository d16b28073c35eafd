package dev.kvorum.kvnode.config;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Parses {@code kvorum.yaml}. A value is the text that was typed, whichever type YAML would give
 * it. Anything ambiguous is refused with its line.
 */
record ConfigFile(Path path, String text) {

  private static final String FORM = "the file must have lines of 'name: value'";

  /** Other tags, such as {@code !env} or {@code !!binary}, ask for a conversion of the text. */
  private static final Set<Tag> LITERAL_TAGS =
      Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.TIMESTAMP);

  /** YAML's notations of a number that have only one meaning, unlike {@code 010}. */
  private static final Pattern NUMBER =
      Pattern.compile("\\+?(0x\\p{XDigit}[\\p{XDigit}_]{0,14}|[1-9][0-9_]{0,17})");

  /**
   * @param subject the setting that names the file, for messages
   */
  static ConfigFile read(Path path, String subject) {
    try {
      return new ConfigFile(path, Files.readString(path));
    } catch (IOException e) {
      throw new ConfigException(subject + " can't be read: " + reason(e));
    }
  }

  private static String reason(IOException failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "it does not exist";
      case AccessDeniedException _ -> "this user has no permission";
      case CharacterCodingException _ -> "it has another encoding than UTF-8; save it as UTF-8";
      default -> String.valueOf(failure.getMessage());
    };
  }

  /** By name, in the order of the file. The items of a list are joined with commas. */
  Map<String, Setting> settings() {
    Map<String, Setting> settings = new LinkedHashMap<>();
    for (NodeTuple entry : entries()) {
      if (!(entry.getKeyNode() instanceof ScalarNode key)) {
        throw refusal(entry.getKeyNode(), FORM);
      }
      var setting = new Setting(value(key, entry.getValueNode()), place(key.getStartMark()));
      Setting earlier = settings.putIfAbsent(key.getValue(), setting);
      if (earlier != null && !earlier.value().equals(setting.value())) {
        throw refusal(
            key,
            "'%s' is given twice, as '%s' and as '%s': remove one"
                .formatted(key.getValue(), earlier.value(), setting.value()));
      }
    }
    return settings;
  }

  private List<NodeTuple> entries() {
    List<Node> documents = documents().stream().filter(document -> !isEmpty(document)).toList();
    if (documents.isEmpty()) {
      return List.of();
    }
    if (documents.size() > 1) {
      throw refusal(
          documents.get(1),
          "a second document begins here. Remove the '---' before it to put its settings in"
              + " force, or remove the document");
    }
    if (!(documents.getFirst() instanceof MappingNode mapping)) {
      throw refusal(documents.getFirst(), FORM);
    }
    return mapping.getValue();
  }

  private List<Node> documents() {
    List<Node> documents = new ArrayList<>();
    try {
      new Yaml().composeAll(new StringReader(text)).forEach(documents::add);
    } catch (MarkedYAMLException e) {
      throw refusal(
          start(e),
          "it can't be read as YAML: %s. Check the indentation, and quote values with special characters"
              .formatted(e.getProblem()));
    } catch (YAMLException e) {
      throw new ConfigException(
          "file %s can't be read as YAML: %s".formatted(path, e.getMessage()));
    }
    return documents;
  }

  /** An open quote or bracket is noticed only at the end of the file, far from the mistake. */
  private static Mark start(MarkedYAMLException mistake) {
    boolean isInValue =
        mistake.getContextMark() != null && !String.valueOf(mistake.getContext()).contains("block");
    return isInValue ? mistake.getContextMark() : mistake.getProblemMark();
  }

  private static boolean isEmpty(Node document) {
    return document instanceof MappingNode mapping
        ? mapping.getValue().isEmpty()
        : document.getTag().equals(Tag.NULL);
  }

  private String value(ScalarNode key, Node value) {
    if (value instanceof SequenceNode list && Settings.LISTS.contains(key.getValue())) {
      requireTag(key, list, Set.of(Tag.SEQ));
      return list.getValue().stream()
          .map(item -> scalar(key, item, " in each item"))
          .collect(Collectors.joining(","));
    }
    String typed = scalar(key, value, "");
    return Settings.NUMBERS.contains(key.getValue()) && NUMBER.matcher(typed).matches()
        ? Long.decode(typed.replace("_", "")).toString()
        : typed;
  }

  private String scalar(ScalarNode key, Node value, String where) {
    if (!(value instanceof ScalarNode scalar) || value.getTag().equals(Tag.NULL)) {
      throw refusal(
          key,
          ("'%s' must have exactly one value%s. Quote a text such as 'null' or '[::1]', or remove"
                  + " the setting to get its default")
              .formatted(key.getValue(), where));
    }
    requireTag(key, scalar, LITERAL_TAGS);
    return scalar.getValue();
  }

  private void requireTag(ScalarNode key, Node value, Set<Tag> supported) {
    if (!supported.contains(value.getTag())) {
      throw refusal(
          key,
          "'%s' has the unsupported tag %s: write the value itself"
              .formatted(key.getValue(), value.getTag().getValue().replace(Tag.PREFIX, "!!")));
    }
  }

  private String place(Mark mark) {
    return "file %s, line %d".formatted(path, mark.getLine() + 1);
  }

  private ConfigException refusal(Node node, String reason) {
    return refusal(node.getStartMark(), reason);
  }

  private ConfigException refusal(Mark mark, String reason) {
    String line = text.lines().skip(mark.getLine()).findFirst().orElse("").strip();
    return new ConfigException(
        place(mark) + ": " + reason + (line.isEmpty() ? "" : ". The line is: " + line));
  }
}
