package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonToken;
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

  /** Consul's client library gives these flags to the keys of its locks and semaphores. */
  private static final Set<String> CONSUL_LOCK_FLAGS =
      Set.of(
          Long.toUnsignedString(0x2ddccbc058a50c18L), Long.toUnsignedString(0xe0f69a2baa414de0L));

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

    boolean has(String name) {
      return required.contains(name) || numbers.contains(name) || optional.contains(name);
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

  /** Whether a row without the exact members has a typical one, and base64 where the store has. */
  boolean mayHaveWritten(JsonRow row) {
    boolean hasTypicalMember =
        switch (this) {
          case CONSUL -> row.has("flags") || row.has("Flags") || row.has("ModifyIndex");
          case ETCD -> row.has("kvs") || row.has("create_revision") || row.has("mod_revision");
        };
    return hasTypicalMember && invalidBase64(row).isEmpty();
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

  /**
   * The row under Kvorum's names, which a file of rejects needs, too. Members that the store
   * doesn't write stay, as somebody may have added a TTL.
   */
  JsonRow translate(JsonRow row, RowDecoder decoder) {
    List<JsonMember> members = new ArrayList<>();
    for (JsonMember member : row.members()) {
      if (CONTENT.contains(member.name())) {
        String name = isValue(member) ? "value" : "key";
        members.add(
            member.isNull()
                ? JsonMember.string(name, "")
                : member.renamed(
                    isEncoded(member) && isBase64(member) ? name + Content.BASE64 : name));
      } else if (!isOwn(member.name())) {
        members.add(member);
      }
    }
    if (this == ETCD && row.members().stream().noneMatch(SourceStore::isValue)) {
      members.add(JsonMember.string("value", ""));
    }
    if (row.members().stream().anyMatch(SourceStore::showsLease)) {
      members.add(new JsonMember(Lifetime.LEASE, JsonToken.VALUE_TRUE, "true"));
    } else if (this == CONSUL && !row.has("LockIndex") && !row.has("Session")) {
      members.add(JsonMember.string(Lifetime.SESSION, Lifetime.UNKNOWN_SESSION));
    } else if (!decoder.statesExpiry(row)) {
      members.add(new JsonMember(Lifetime.PERMANENT, JsonToken.VALUE_TRUE, "true"));
    }
    return new JsonRow(row.line(), members);
  }

  private boolean isOwn(String name) {
    return switch (this) {
      case CONSUL -> CONSUL_EXPORT.has(name) || CONSUL_API.has(name);
      case ETCD -> ETCD_ROW.has(name);
    };
  }

  /**
   * Consul keeps the key of a lock when its session ends, and counts in {@code LockIndex} how often
   * it was held. In Kvorum such a key would be a lock that is held for ever.
   */
  private static boolean showsLease(JsonMember member) {
    return switch (member.name()) {
      case "lease", "Session", "LockIndex" -> member.isSet();
      case "flags", "Flags" -> CONSUL_LOCK_FLAGS.contains(member.text());
      default -> false;
    };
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
