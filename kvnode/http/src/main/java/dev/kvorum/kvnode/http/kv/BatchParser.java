package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.kvorum.client.http.Surrogates;
import dev.kvorum.kvnode.http.common.EntityTags;
import dev.kvorum.kvnode.http.common.EntityTags.Comparison;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Preconditions;
import dev.kvorum.kvnode.http.common.PutTtl;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.text.Base64Text;
import dev.kvorum.kvnode.text.TtlText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Parses one line of a batch.
 *
 * <pre>{@code
 * {"key":"a","value":"x","ifMatch":"\"7\""}
 * {"op":"get","key64":"_w"}
 * }</pre>
 */
final class BatchParser {

  /** Why a line can't be read, as a sentence for the client. */
  static final class BadLine extends Exception {
    private static final long serialVersionUID = 1;

    private final String what;

    BadLine(String what) {
      super(what, null, false, false);
      this.what = what;
    }

    String what() {
      return what;
    }
  }

  /** Otherwise Jackson takes a text with a zero byte in its beginning for UTF-16. */
  private static final JsonFactory JSON =
      new JsonFactoryBuilder().disable(JsonFactory.Feature.CHARSET_DETECTION).build();

  private static final String FORM = "A line is an object such as {\"key\":\"a\",\"value\":\"x\"}.";

  private final HttpLimits limits;

  BatchParser(HttpLimits limits) {
    this.limits = limits;
  }

  /**
   * @param body valid UTF-8
   * @param from the first byte of the line that is no blank
   */
  BatchLine parse(byte[] body, int from, int to) throws BadLine {
    if (body[from] != '{') {
      throw new BadLine(FORM);
    }
    Optional<Map<BatchField, String>> plain = PlainLine.members(body, from, to);
    return line(plain.isPresent() ? plain.get() : members(body, from, to));
  }

  /** Reads a line of any form with Jackson. */
  static Map<BatchField, String> members(byte[] body, int from, int to) throws BadLine {
    try (JsonParser json = open(body, from, to)) {
      json.nextToken();
      Map<BatchField, String> members = members(json);
      if (json.nextToken() != null) {
        throw new BadLine("Something stands behind the object: write one object in each line.");
      }
      return members;
    } catch (JsonProcessingException e) {
      throw new BadLine("It is not JSON: " + Json.summary(e) + ".");
    } catch (IOException e) {
      throw new UncheckedIOException(e); // not from an array
    }
  }

  /** Parses the value at whose first token the parser stands, up to its last one. */
  BatchLine parse(JsonParser json) throws IOException, BadLine {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw new BadLine(FORM);
    }
    return line(members(json));
  }

  static JsonParser open(byte[] body, int from, int to) throws IOException {
    return JSON.createParser(body, from, to - from);
  }

  private static Map<BatchField, String> members(JsonParser json) throws IOException, BadLine {
    Map<BatchField, String> members = new EnumMap<>(BatchField.class);
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      BatchField member = BatchField.named(json.currentName());
      String text =
          member
              .read(json)
              .orElseThrow(() -> new BadLine(member.slug() + " must be " + member.form() + "."));
      if (members.put(member, text) != null) {
        throw new BadLine(member.slug() + " is given twice: give it once.");
      }
    }
    return members;
  }

  private BatchLine line(Map<BatchField, String> members) throws BadLine {
    BatchOperation operation = BatchOperation.named(members.get(BatchField.OP));
    for (BatchField member : members.keySet()) {
      if (!operation.takes(member)) {
        throw new BadLine(
            (operation == BatchOperation.ADD ? "An " : "A ")
                + operation.slug()
                + " takes no "
                + member.slug()
                + ", but "
                + operation.taken());
      }
    }
    byte[] key = key(members);
    Preconditions preconditions = preconditions(members);
    return switch (operation) {
      case PUT -> put(key, preconditions, members);
      case ADD -> add(key, preconditions, members);
      case DELETE ->
          new BatchLine.Write(
              new Command.Delete(key, preconditions.shardCondition(), Optional.empty()),
              preconditions);
      case GET -> new BatchLine.Get(key, preconditions);
      case CHECK -> {
        if (!preconditions.areGiven()) {
          throw new BadLine("A check needs ifMatch or ifNoneMatch.");
        }
        yield new BatchLine.Check(key, preconditions);
      }
      case TOUCH -> {
        if (!members.containsKey(BatchField.TTL)) {
          throw new BadLine("A touch needs ttl, which takes " + TtlText.FORM + ".");
        }
        yield new BatchLine.Write(
            new Command.Touch(
                key, ttl(members).orElseThrow(), preconditions.shardCondition(), Optional.empty()),
            preconditions);
      }
    };
  }

  private BatchLine put(byte[] key, Preconditions preconditions, Map<BatchField, String> members)
      throws BadLine {
    byte[] value =
        bytes(members, BatchField.VALUE, BatchField.VALUE64)
            .orElseThrow(
                () -> new BadLine("A put needs value or value64; an empty one is \"value\":\"\"."));
    if (value.length > limits.valueBytesMax()) {
      throw new BadLine(
          "The value has "
              + value.length
              + " bytes; at most "
              + limits.valueBytesMax()
              + " are allowed.");
    }
    return new BatchLine.Write(
        ttlOfPut(members).command(key, value, preconditions.shardCondition(), Optional.empty()),
        preconditions);
  }

  private static PutTtl ttlOfPut(Map<BatchField, String> members) throws BadLine {
    String text = members.get(BatchField.TTL);
    if (text == null || members.containsKey(BatchField.TTL_MS)) {
      return PutTtl.of(ttl(members));
    }
    return PutTtl.parse(text)
        .orElseThrow(() -> new BadLine("ttl takes " + TtlText.FORM_OF_PUT + "."));
  }

  private static BatchLine add(
      byte[] key, Preconditions preconditions, Map<BatchField, String> members) throws BadLine {
    if (!members.containsKey(BatchField.BY)) {
      throw new BadLine("An add needs by, as in \"by\":\"1\".");
    }
    Increment increment =
        Increment.parse(
            "by",
            BatchField.TTL_IF_NONE.slug(),
            name -> Optional.ofNullable(members.get(BatchField.of(name))),
            (name, what) -> new BadLine(name + " " + what));
    return new BatchLine.Write(
        increment.command(key, ttl(members), preconditions.shardCondition(), Optional.empty()),
        preconditions);
  }

  private static OptionalLong ttl(Map<BatchField, String> members) throws BadLine {
    String text = members.get(BatchField.TTL);
    String millis = members.get(BatchField.TTL_MS);
    if (text != null && millis != null) {
      throw new BadLine("ttl and ttlMs are given: give one of them.");
    }
    if (text != null) {
      return TtlText.parse(text).orElseThrow(() -> new BadLine("ttl takes " + TtlText.FORM + "."));
    }
    if (millis == null) {
      return OptionalLong.empty();
    }
    if (!millis.matches("[1-9][0-9]{0,11}")) {
      throw new BadLine("ttlMs takes a number of milliseconds from 1 to 999999999999.");
    }
    return OptionalLong.of(Long.parseLong(millis));
  }

  private byte[] key(Map<BatchField, String> members) throws BadLine {
    byte[] key =
        bytes(members, BatchField.KEY, BatchField.KEY64)
            .orElseThrow(() -> new BadLine("It has no key. " + FORM));
    if (key.length == 0) {
      throw new BadLine("The key is empty.");
    }
    if (key.length > limits.keyBytesMax()) {
      throw new BadLine(
          "The key has "
              + key.length
              + " bytes; at most "
              + limits.keyBytesMax()
              + " are allowed.");
    }
    return key;
  }

  private static Optional<byte[]> bytes(
      Map<BatchField, String> members, BatchField plain, BatchField base64) throws BadLine {
    String text = members.get(plain);
    String text64 = members.get(base64);
    if (text != null && text64 != null) {
      throw new BadLine(plain.slug() + " and " + base64.slug() + " are given: give one of them.");
    }
    if (text != null) {
      return Optional.of(utf8(plain, text));
    }
    try {
      return Optional.ofNullable(text64).map(Base64Text::bytes);
    } catch (IllegalArgumentException e) {
      throw new BadLine(base64.slug() + " takes base64url (A-Z a-z 0-9 - _).");
    }
  }

  private static byte[] utf8(BatchField member, String text) throws BadLine {
    if (Surrogates.indexOfHalfPair(text) >= 0) {
      throw new BadLine(
          member.slug() + " has half a surrogate pair: give bytes as " + member.slug() + "64.");
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static Preconditions preconditions(Map<BatchField, String> members) throws BadLine {
    Optional<EntityTags> match = tags(members, BatchField.IF_MATCH, Comparison.STRONG);
    Optional<EntityTags> noneMatch = tags(members, BatchField.IF_NONE_MATCH, Comparison.WEAK);
    if (match.isPresent() && noneMatch.isPresent()) {
      throw new BadLine("ifMatch and ifNoneMatch are given: give one of them.");
    }
    String deadline = members.get(BatchField.IF_DEADLINE);
    if (deadline != null) {
      OptionalLong millis = KeyDeadline.parse(deadline);
      if (millis.isEmpty() || match.isEmpty() || match.get().any()) {
        throw new BadLine(
            "ifDeadline takes the Kvorum-Deadline of a read, beside its ETag in ifMatch.");
      }
      return new Preconditions(match, noneMatch, millis);
    }
    return match.isEmpty() && noneMatch.isEmpty()
        ? Preconditions.NONE
        : new Preconditions(match, noneMatch);
  }

  private static Optional<EntityTags> tags(
      Map<BatchField, String> members, BatchField member, Comparison comparison) throws BadLine {
    String text = members.get(member);
    if (text == null) {
      return Optional.empty();
    }
    EntityTags tags = EntityTags.parse(List.of(text), comparison);
    if (!tags.wellFormed()) {
      throw new BadLine(member.slug() + " takes * or ETags in their quotes, as in \"\\\"7\\\"\".");
    }
    return Optional.of(tags);
  }
}
