package dev.kvorum.kvnode.cli.format;

import java.util.List;
import java.util.Optional;

/**
 * The members of a JSON object, in the order of the file.
 *
 * @param line in which it begins, from 1
 */
record JsonRow(long line, List<JsonMember> members) {

  Optional<JsonMember> member(String name) {
    for (JsonMember member : members) {
      if (member.name().equals(name)) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  boolean has(String name) {
    return member(name).isPresent();
  }

  List<String> names() {
    return members.stream().map(JsonMember::name).toList();
  }

  /** A row from a file of rejects loses its old line and reason, as it gets new ones. */
  Row.Malformed malformed(String reason) {
    List<String> names = names();
    int first = names.indexOf("line") == 0 && names.indexOf("reason") == 1 ? 2 : 0;
    return new Row.Malformed(
        line, reason, JsonMember.toJson(members.subList(first, members.size())));
  }
}
