package dev.kvorum.kvnode.cli.format;

import dev.kvorum.kvnode.text.TtlText;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the members or cells that a row has beside its key and its value. It honours those that say
 * in a known form how long the key lives. It refuses others that seem to speak of the key's life or
 * of an encoding, because a copy without them would mean something else.
 */
final class OtherFields {

  /** The column with the end of a key's life. A spreadsheet would round a number of 13 digits. */
  static final String EXPIRES_AT = "expiresAt";

  static final String NEVER = "never";

  /** Only rows that were read from a node have it. */
  private static final String ETAG = "etag";

  private static final String TTL = "ttl";

  private static final Set<String> EXPIRIES =
      Set.of(Lifetime.TTL_MS, TTL, Lifetime.EXPIRES_AT_MILLIS, EXPIRES_AT);

  static final List<String> KNOWN =
      List.of(
          Lifetime.TTL_MS,
          Lifetime.EXPIRES_AT_MILLIS,
          Lifetime.PERMANENT,
          Lifetime.LEASE,
          EXPIRES_AT,
          TTL,
          Lifetime.SESSION,
          ETAG,
          ExportMark.FIELD);

  private static final Pattern WORD_BREAK = Pattern.compile("[\\W_]+|(?<=[a-z])(?=[A-Z])");

  private static final Pattern WORDS_OF_LIFE =
      Pattern.compile(
          "\\bp?ttl|ttl\\b|expir|\\b(exp|p?ex|px|p[ex]at|exat|exptime|lease|leased|session)\\b|deadline"
              + "|life ?(time|span)|time to live|timeout|max ?age|retention|\\buntil|not after"
              + "|valid ?(to|till|thru|through|for|until)|\\bends? (at|time)|evict|ephemeral"
              + "|\\bdelete|tombstone");

  private static final Pattern WORDS_OF_ENCODING =
      Pattern.compile(
          "encod|\\b(enc|hex)\\b|base ?64|b64|compress|gzip|zstd|charset|codec|encrypted");

  /** A field such as {@code "format"} or {@code "type"} may have these. */
  private static final Set<String> ENCODINGS =
      Set.of("base64", "base64url", "b64", "hex", "gzip", "zstd", "zlib", "snappy", "lz4");

  /** The ways in which programs say that a key has no expiry, or a value no encoding. */
  private static final Set<String> NOTHING =
      Set.of("", "0", "-1", "null", "false", "none", NEVER, "utf-8", "utf8", "text", "plain");

  /** Databases write an offset as +01 or +0100, too. */
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
          .appendPattern("[XXX][XX][X]")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private static final int WORD_CHARS_MAX = 9;
  private static final int NAMES_MAX = 1000;

  private final Set<String> ignored;

  /** All rows have much the same names, and the patterns are slow. */
  private final Map<String, Optional<String>> objectionsByName = new HashMap<>();

  /**
   * @param ignored the names that the user has declared harmless, in any case
   */
  OtherFields(Set<String> ignored) {
    this.ignored = ignored.stream().map(OtherFields::lower).collect(Collectors.toSet());
  }

  boolean reads(String name) {
    return KNOWN.contains(name) && !isIgnored(name);
  }

  boolean isIgnored(String name) {
    return !ignored.isEmpty() && ignored.contains(lower(name));
  }

  /**
   * @param unsaid the result if no field says anything
   * @throws IllegalArgumentException for a field that can't be honoured
   */
  Lifetime lifetime(List<JsonMember> fields, Lifetime unsaid) {
    Lifetime withoutExpiry = unsaid;
    Optional<JsonMember> permanent = Optional.empty();
    OptionalLong ttl = OptionalLong.empty();
    OptionalLong end = OptionalLong.empty();
    boolean isFromNode = false;
    for (JsonMember field : fields) {
      if (field.isNull() || field.text().isEmpty() || isIgnored(field.name())) {
        continue;
      }
      if (saysPermanent(field)) {
        permanent = Optional.of(field);
        continue;
      }
      switch (field.name()) {
        case Lifetime.TTL_MS -> ttl = once(ttl, field, millis(field, "number of milliseconds"));
        case TTL -> ttl = once(ttl, field, duration(field));
        case Lifetime.EXPIRES_AT_MILLIS ->
            end = field.isSet() ? once(end, field, millis(field, "time in ms since 1970")) : end;
        case EXPIRES_AT -> end = once(end, field, instant(field));
        case Lifetime.PERMANENT -> refuseUnlessFalse(field);
        case Lifetime.LEASE, Lifetime.SESSION -> withoutExpiry = leased(field, withoutExpiry);
        case ETAG -> isFromNode = true;
        default -> refuseIfItMatters(field);
      }
    }
    boolean hasTtl = ttl.orElse(0) > 0;
    if (ttl.isPresent() && !hasTtl) {
      permanent = Optional.of(JsonMember.string(TTL, "none"));
    }
    if (permanent.isPresent() && (hasTtl || end.isPresent())) {
      throw unusable(
          permanent.get(),
          "says that the key is permanent, but the row also has a TTL or an expiry; remove it");
    }
    if (end.isPresent()) {
      return new Lifetime.Until(end.getAsLong(), ttl);
    }
    if (ttl.isPresent()) {
      return isFromNode && hasTtl
          ? new Lifetime.Remaining(ttl.getAsLong())
          : new Lifetime.For(ttl.getAsLong());
    }
    if (withoutExpiry instanceof Lifetime.Leased
        || withoutExpiry instanceof Lifetime.PossiblyLeased) {
      return withoutExpiry;
    }
    if (permanent.isPresent()) {
      return new Lifetime.Permanent();
    }
    return isFromNode ? new Lifetime.UnknownOfCopy() : withoutExpiry;
  }

  /** Whether the field gives the key a TTL or an expiry, or says that it has none. */
  boolean statesExpiry(JsonMember field) {
    return EXPIRIES.contains(field.name()) && field.isSet() && !isIgnored(field.name());
  }

  private static Lifetime leased(JsonMember field, Lifetime earlier) {
    if (!saysSomething(field) || earlier instanceof Lifetime.Leased) {
      return earlier;
    }
    return field.equals(JsonMember.string(Lifetime.SESSION, Lifetime.UNKNOWN_SESSION))
        ? new Lifetime.PossiblyLeased()
        : new Lifetime.Leased();
  }

  private static void refuseUnlessFalse(JsonMember field) {
    if (!field.text().strip().equalsIgnoreCase("false")) {
      throw unusable(field, "takes true or false; correct it");
    }
  }

  private static boolean saysPermanent(JsonMember field) {
    return switch (field.name()) {
      case Lifetime.PERMANENT -> field.text().strip().equalsIgnoreCase("true");
      case EXPIRES_AT -> field.text().strip().equalsIgnoreCase(NEVER);
      case Lifetime.EXPIRES_AT_MILLIS, Lifetime.TTL_MS, TTL -> field.digits().equals("-1"); // Redis
      default -> false;
    };
  }

  private static OptionalLong once(OptionalLong earlier, JsonMember field, long value) {
    if (earlier.isPresent()) {
      throw unusable(field, "says again when the key expires; remove one of the two");
    }
    return OptionalLong.of(value);
  }

  private static long millis(JsonMember field, String form) {
    try {
      String text = field.digits().strip(); // pandas writes 5000.0 if a column has empty cells
      long millis = Long.parseLong(text, 0, text.length() - (text.endsWith(".0") ? 2 : 0), 10);
      if (millis > 0) {
        return millis;
      }
    } catch (NumberFormatException _) {
      // The message is the same as for a number that is too small.
    }
    throw unusable(field, "is no " + form + ", from 1 on; correct it");
  }

  private static long duration(JsonMember field) {
    return TtlText.parse(field.text().strip())
        .orElseThrow(() -> unusable(field, "takes " + TtlText.FORM + "; correct it"))
        .orElseThrow();
  }

  private static long instant(JsonMember field) {
    try {
      return OffsetDateTime.parse(field.text().strip().replace(' ', 'T'), TIME)
          .toInstant()
          .toEpochMilli();
    } catch (DateTimeParseException | ArithmeticException _) {
      throw unusable(field, "takes never or a time such as 2030-01-31T12:00:00Z; correct it");
    }
  }

  private void refuseIfItMatters(JsonMember field) {
    Optional<String> objection = objection(field);
    if (objection.isPresent()) {
      throw unusable(field, objection.get());
    }
  }

  /** Whether an import honours or refuses the field. */
  boolean matters(JsonMember field) {
    return KNOWN.contains(field.name()) || objection(field).isPresent();
  }

  private Optional<String> objection(JsonMember field) {
    Optional<String> objection =
        objectionsByName.size() < NAMES_MAX
            ? objectionsByName.computeIfAbsent(field.name(), OtherFields::objectionOfName)
            : objectionOfName(field.name());
    if (objection.isEmpty() && ENCODINGS.contains(word(field))) {
      return objectionOfName("encoding");
    }
    return objection.filter(_ -> saysSomething(field));
  }

  private static Optional<String> objectionOfName(String name) {
    String words = lower(WORD_BREAK.matcher(name).replaceAll(" "));
    if (WORDS_OF_LIFE.matcher(words).find()) {
      return Optional.of(
          "may say when the key ends; write that as ttlMs, expiresAtMillis or expiresAt");
    }
    return WORDS_OF_ENCODING.matcher(words).find()
        ? Optional.of("may say how the row is encoded; put base64 into key64 or value64")
        : Optional.empty();
  }

  private static boolean saysSomething(JsonMember field) {
    return !NOTHING.contains(word(field));
  }

  private static String word(JsonMember field) {
    return field.text().length() > WORD_CHARS_MAX ? "a longer text" : lower(field.digits().strip());
  }

  private static IllegalArgumentException unusable(JsonMember field, String what) {
    return new IllegalArgumentException(
        "'%1$s' %2$s, or leave it out with --ignore '%1$s'".formatted(field.name(), what));
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
