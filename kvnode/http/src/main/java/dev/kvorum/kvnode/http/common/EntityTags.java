package dev.kvorum.kvnode.http.common;

import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The value of {@code If-Match} or {@code If-None-Match}: {@code *}, or a list of entity tags (RFC
 * 9110 §8.8.3). Of a list, only versions are kept, since a key has no other tags.
 *
 * @param any whether it is {@code *}, which matches each version
 * @param versions the listed ones
 * @param wellFormed whether every element was an entity tag
 */
public record EntityTags(boolean any, Set<Long> versions, boolean wellFormed) {

  private static final EntityTags ANY = new EntityTags(true, Set.of(), true);
  private static final String WEAK = "W/";

  /** How a tag is compared with a key's tag, which is always strong (RFC 9110 §8.8.3.2). */
  public enum Comparison {
    STRONG,
    WEAK
  }

  /**
   * @param lines of the header; together they are one list
   */
  public static EntityTags parse(List<String> lines, Comparison comparison) {
    String list = String.join(",", lines);
    if (list.equals("*")) {
      return ANY;
    }
    Set<Long> versions = new HashSet<>();
    boolean wellFormed = true;
    int at = afterSeparators(list, 0);
    boolean empty = at == list.length();
    while (at < list.length()) {
      boolean weak = list.startsWith(WEAK, at);
      int begin = weak ? at + WEAK.length() : at;
      int end = tagEnd(list, begin);
      if (end < 0) {
        wellFormed = false;
        int comma = list.indexOf(',', at);
        end = comma < 0 ? list.length() : comma;
      } else if (!weak || comparison == Comparison.WEAK) {
        Etag.version(list.substring(begin, end)).ifPresent(versions::add);
      }
      at = afterSeparators(list, end);
    }
    return new EntityTags(false, versions, wellFormed && !empty);
  }

  /**
   * @param version of a key; empty if the key doesn't exist
   */
  boolean match(OptionalLong version) {
    return version.isPresent() && (any || versions.contains(version.getAsLong()));
  }

  /** The index after the closing quote of the tag that begins here; negative if none does. */
  private static int tagEnd(String list, int from) {
    if (from >= list.length() || list.charAt(from) != '"') {
      return -1;
    }
    int quote = list.indexOf('"', from + 1);
    boolean ends =
        quote >= 0 && (quote + 1 == list.length() || isSeparator(list.charAt(quote + 1)));
    return ends ? quote + 1 : -1;
  }

  private static int afterSeparators(String list, int from) {
    int at = from;
    while (at < list.length() && isSeparator(list.charAt(at))) {
      at++;
    }
    return at;
  }

  private static boolean isSeparator(char c) {
    return c == ',' || c == ' ' || c == '\t';
  }
}
