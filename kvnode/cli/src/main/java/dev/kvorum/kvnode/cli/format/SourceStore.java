package dev.kvorum.kvnode.cli.format;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Another store whose JSON an import reads, with the form of its rows. */
enum SourceStore {
  /** Keys are text and values are base64. The HTTP API writes null for an empty value. */
  CONSUL("Consul", ImportFormat.CONSUL),
  /** Keys and values are base64. An empty value has no member. */
  ETCD("etcd", ImportFormat.ETCD);

  /** The members with the key and the value. */
  static final Set<String> CONTENT = Set.of("key", "Key", "value", "Value");

  private static final Shape CONSUL_EXPORT =
      new Shape(Set.of("key", "value"), Set.of("flags"), Set.of("namespace", "partition"));
  private static final Shape CONSUL_API =
      new Shape(
          Set.of("Key", "Value"),
          Set.of("Flags", "LockIndex", "CreateIndex", "ModifyIndex"),
          Set.of("Session", "Namespace", "Partition"));
  private static final Shape ETCD_ROW =
      new Shape(
          Set.of("key"),
          Set.of("create_revision", "mod_revision", "version"),
          Set.of("value", "lease"));

  private final String title;
  private final ImportFormat format;

  /**
   * @param numbers are required, too; etcd's HTTP API writes them in quotes
   */
  private record Shape(Set<String> required, Set<String> numbers, Set<String> optional) {

    boolean fits(JsonRow row) {
      return required.stream().allMatch(row::has)
          && numbers.stream().allMatch(row::has)
          && row.members().stream().allMatch(this::allows);
    }

    private boolean allows(JsonMember member) {
      return numbers.contains(member.name())
          ? !member.text().isEmpty() && member.text().chars().allMatch(Character::isDigit)
          : required.contains(member.name()) || optional.contains(member.name());
    }
  }

  SourceStore(String title, ImportFormat format) {
    this.title = title;
    this.format = format;
  }

  String title() {
    return title;
  }

  ImportFormat format() {
    return format;
  }

  /** Members that suggest this store in a file that doesn't have its exact form. */
  Set<String> typicalMembers() {
    return switch (this) {
      case CONSUL -> Set.of("flags", "Flags", "ModifyIndex");
      case ETCD -> Set.of("kvs", "create_revision", "mod_revision");
    };
  }

  boolean hasExactMembers(JsonRow row) {
    return switch (this) {
      case CONSUL -> CONSUL_EXPORT.fits(row) || CONSUL_API.fits(row);
      case ETCD -> ETCD_ROW.fits(row);
    };
  }

  /** The first member that should be base64 as the store writes it, and isn't. */
  Optional<JsonMember> invalidBase64(JsonRow row) {
    return row.members().stream()
        .filter(member -> isEncoded(member) && !member.isNull() && !isBase64(member))
        .findFirst();
  }

  /** The key and the value under Kvorum's names, which a file of rejects needs, too. */
  JsonRow translate(JsonRow row) {
    List<JsonMember> members = new ArrayList<>();
    for (JsonMember member : row.members()) {
      if (CONTENT.contains(member.name())) {
        String name = isValue(member) ? "value" : "key";
        members.add(
            member.isNull()
                ? JsonMember.string(name, "")
                : member.renamed(
                    isEncoded(member) && isBase64(member) ? name + Content.BASE64 : name));
      }
    }
    if (this == ETCD && row.members().stream().noneMatch(SourceStore::isValue)) {
      members.add(JsonMember.string("value", ""));
    }
    return new JsonRow(row.line(), members);
  }

  private boolean isEncoded(JsonMember member) {
    return isValue(member) || this == ETCD && CONTENT.contains(member.name());
  }

  private static boolean isValue(JsonMember member) {
    return member.name().equals("value") || member.name().equals("Value");
  }

  /** The decoder alone would also take most words, as it doesn't insist on padding. */
  private static boolean isBase64(JsonMember member) {
    try {
      byte[] bytes = Base64.getDecoder().decode(member.text());
      return member.isString() && Base64.getEncoder().encodeToString(bytes).equals(member.text());
    } catch (IllegalArgumentException notBase64) {
      return false;
    }
  }
}
