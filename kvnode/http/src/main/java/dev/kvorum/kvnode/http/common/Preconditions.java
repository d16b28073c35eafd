package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.http.common.EntityTags.Comparison;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.ServerRequestHeaders;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The {@code If-Match} and {@code If-None-Match} headers of a request (RFC 9110 §13.1).
 *
 * <pre>{@code
 * curl -X PUT -H 'If-Match: "7"' -d new http://127.0.0.1:8081/kv/default/a
 * curl -X PUT -H 'If-None-Match: *' -d first http://127.0.0.1:8081/kv/default/a
 * curl -H 'If-None-Match: "7"' http://127.0.0.1:8081/kv/default/a
 * }</pre>
 *
 * @param deadlineMillis {@code ifDeadline} in an atomic batch, which only the shard judges
 */
public record Preconditions(
    Optional<EntityTags> match, Optional<EntityTags> noneMatch, OptionalLong deadlineMillis) {

  public static final Preconditions NONE = new Preconditions(Optional.empty(), Optional.empty());

  /** Never holds, as versions start at 1; its refusal reports the current version. */
  private static final Condition NEVER = new Condition.VersionIs(0);

  public Preconditions(Optional<EntityTags> match, Optional<EntityTags> noneMatch) {
    this(match, noneMatch, OptionalLong.empty());
  }

  /** For a GET or HEAD. A malformed {@code If-None-Match} matches nothing. */
  public static Preconditions ofRead(ServerRequestHeaders headers) {
    Preconditions preconditions = of(headers);
    preconditions.match.ifPresent(tags -> requireWellFormed(HeaderNames.IF_MATCH, tags));
    return preconditions;
  }

  /** For a PUT or DELETE, which is refused if a condition is malformed. */
  public static Preconditions ofWrite(ServerRequestHeaders headers) {
    Preconditions preconditions = of(headers);
    if (!preconditions.areGiven()) {
      return NONE;
    }
    preconditions.match.ifPresent(tags -> requireWellFormed(HeaderNames.IF_MATCH, tags));
    preconditions.noneMatch.ifPresent(tags -> requireWellFormed(HeaderNames.IF_NONE_MATCH, tags));
    if (preconditions.match.isPresent() && preconditions.noneMatch.isPresent()) {
      throw bad("If-Match and If-None-Match are both given: give one of them.");
    }
    return preconditions;
  }

  private static Preconditions of(ServerRequestHeaders headers) {
    Optional<EntityTags> match = tags(headers, HeaderNames.IF_MATCH, Comparison.STRONG);
    Optional<EntityTags> noneMatch = tags(headers, HeaderNames.IF_NONE_MATCH, Comparison.WEAK);
    return match.isEmpty() && noneMatch.isEmpty() ? NONE : new Preconditions(match, noneMatch);
  }

  public boolean areGiven() {
    return this != NONE;
  }

  /** Whether {@code If-Match} accepts a key with this version; empty: one that doesn't exist. */
  boolean matches(OptionalLong version) {
    return match.isEmpty() || match.get().match(version);
  }

  /** Whether {@code If-None-Match} names this version, so that the client has it already. */
  boolean isRuledOut(OptionalLong version) {
    return noneMatch.isPresent() && noneMatch.get().match(version);
  }

  /** Whether both conditions allow a write to a key with this version. */
  public boolean allow(OptionalLong version) {
    return matches(version) && !isRuledOut(version);
  }

  /** Whether no version can match, as {@code If-Match} has no strong tag of a version. */
  boolean neverMatch() {
    return match.isPresent() && !match.get().any() && match.get().versions().isEmpty();
  }

  /**
   * The condition that the shard checks when it applies the write. If it holds, so do these
   * preconditions; if not, the key may still have another version that they {@link #allow}.
   */
  public Condition shardCondition() {
    if (match.isPresent()) {
      EntityTags tags = match.get();
      return tags.any()
          ? new Condition.Present()
          : tags.versions().stream().max(Long::compareUnsigned).map(this::onVersion).orElse(NEVER);
    }
    return noneMatch.isEmpty() || rulesOutNothing() ? Condition.ALWAYS : new Condition.Absent();
  }

  private Condition onVersion(long version) {
    return deadlineMillis.isPresent()
        ? new Condition.Untouched(version, deadlineMillis.getAsLong())
        : new Condition.VersionIs(version);
  }

  private boolean rulesOutNothing() {
    return noneMatch.isPresent() && !noneMatch.get().any() && noneMatch.get().versions().isEmpty();
  }

  /** Whether a shard can't judge them at once, as they name several versions. */
  public boolean needsSeveralTries() {
    return match.isPresent() && match.get().versions().size() > 1
        || noneMatch.isPresent() && !noneMatch.get().versions().isEmpty();
  }

  private static Optional<EntityTags> tags(
      ServerRequestHeaders headers, HeaderName name, Comparison comparison) {
    return headers.contains(name)
        ? Optional.of(EntityTags.parse(headers.get(name).allValues(), comparison))
        : Optional.empty();
  }

  private static void requireWellFormed(HeaderName name, EntityTags tags) {
    if (!tags.wellFormed()) {
      throw bad(
          name.defaultCase() + " takes * or ETags in their quotes, such as \"7\" or \"7\", \"8\".");
    }
  }

  private static Problem.ProblemException bad(String what) {
    return Problem.of(ProblemType.BAD_HEADER, what).asException();
  }
}
