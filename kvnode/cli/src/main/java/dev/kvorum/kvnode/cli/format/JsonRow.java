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

  /** The key as far as it can be made out, for a message. */
  Optional<Content> key(String name) {
    try {
      return member(name + Content.BASE64)
          .<Content>map(base64 -> Content.Binary.ofBase64(base64.text()))
          .or(() -> member(name).map(text -> new Content.Text(text.text())));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /**
   * A row from a file of rejects loses its old line and reason, as it gets new ones. It also loses
   * the mark of an export's first or last row, with which the rejects would look incomplete.
   */
  Row.Malformed malformed(Optional<Content> key, String reason) {
    List<String> names = names();
    int first = names.indexOf("line") == 0 && names.indexOf("reason") == 1 ? 2 : 0;
    List<JsonMember> kept =
        members.stream().skip(first).filter(member -> !ExportMark.isMark(member)).toList();
    return new Row.Malformed(line, key, reason, JsonMember.toJson(kept));
  }
}
