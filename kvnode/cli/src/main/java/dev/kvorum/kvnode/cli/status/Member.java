package dev.kvorum.kvnode.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.text.PrintableText;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** A node of the cluster as the overview shows it, whether or not its own admin port was asked. */
public record Member(
    String id, String name, String state, String sync, OptionalLong freeBytes, boolean isReplaced) {

  /** Follows the name of a silent node whose place another one has taken. */
  public static final String REPLACED = "(replaced)";

  public static List<Member> allOf(JsonNode overview) {
    return overview.path("nodes").valueStream().map(Member::of).toList();
  }

  public static Set<String> replacedIds(List<Member> members) {
    return members.stream().filter(Member::isReplaced).map(Member::id).collect(Collectors.toSet());
  }

  private static Member of(JsonNode node) {
    String state = node.path("state").asText();
    boolean isDead = state.equals("silent") && node.path("membership").asText().startsWith("dead");
    JsonNode free = node.at("/disk/freeBytes");
    return new Member(
        node.path("id").asText(),
        PrintableText.escaped(node.path("name").asText()),
        isDead ? "dead" : state.replace('-', ' '),
        node.path("sync").asText(),
        free.isNumber() ? OptionalLong.of(free.asLong()) : OptionalLong.empty(),
        node.path("replaced").asBoolean());
  }

  boolean answers() {
    return !state.equals("silent") && !state.equals("dead");
  }
}
