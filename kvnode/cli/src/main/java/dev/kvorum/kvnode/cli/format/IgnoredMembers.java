package dev.kvorum.kvnode.cli.format;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the names of members that an import doesn't read, to report each of them once. */
final class IgnoredMembers {

  private static final int NAMES_MAX = 20;

  private final Set<String> names = new LinkedHashSet<>();

  void add(JsonRow row, Set<String> read) {
    for (JsonMember member : row.members()) {
      if (names.size() <= NAMES_MAX && !read.contains(member.name())) {
        names.add(member.name());
      }
    }
  }

  boolean isEmpty() {
    return names.isEmpty();
  }

  Optional<String> warning() {
    String end = names.size() > NAMES_MAX ? "' and others" : "'";
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            names.stream()
                .limit(NAMES_MAX)
                .collect(Collectors.joining("', '", "ignored members: '", end)));
  }
}
