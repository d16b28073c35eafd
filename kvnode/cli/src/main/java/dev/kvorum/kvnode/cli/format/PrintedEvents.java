package dev.kvorum.kvnode.cli.format;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognises what {@code kv watch} prints: changes, which are no copy of the keys. */
final class PrintedEvents {

  static final String ADVICE =
      "Events have no TTLs, and an import deletes nothing: copy keys with kv export.";

  private static final Set<String> MARKERS = Set.of("start", "listed");
  private static final Set<String> DELETIONS = Set.of("delete", "expire");

  private static final Pattern LINE =
      Pattern.compile("put\t[^\t]+\t[^\t]*|(delete|expire)\t[^\t]+");

  private PrintedEvents() {}

  static boolean isEvent(JsonRow row) {
    String type = row.member("type").map(JsonMember::text).orElse("");
    return type.equals("put") && row.has("etag")
        || DELETIONS.contains(type) && (row.has("key") || row.has("key64"))
        || MARKERS.contains(type) && row.members().size() == 1;
  }

  /**
   * @param beginning of a text; its last line may be cut off
   */
  static boolean isText(String beginning) {
    List<String> lines = beginning.substring(0, beginning.lastIndexOf('\n') + 1).lines().toList();
    return !lines.isEmpty() && lines.stream().allMatch(LINE.asMatchPredicate());
  }
}
