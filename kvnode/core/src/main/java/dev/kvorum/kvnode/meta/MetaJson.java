package dev.kvorum.kvnode.meta;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.InjectableValues;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.access.User;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.json.DuplicateMembers;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.nodes.Topology;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Meta's commands and state as JSON: small, seldom written, and read by people when something is
 * wrong.
 */
public final class MetaJson {

  /** Names the default of a feature level that is not in the text. */
  static final String FIRST_LEVEL = "first level";

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          // Methods such as isSettled() are no fields.
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
          .addMixIn(User.class, UserMembers.class)
          .annotationIntrospector(new DefaultMembers())
          .injectableValues(
              new InjectableValues.Std()
                  .addValue(FIRST_LEVEL, FeatureLevel.FIRST)
                  .addValue(List.class, List.of())
                  .addValue(long.class, 0L)
                  .addValue(String.class, "")
                  .addValue(boolean.class, false)
                  .addValue(ShardSettings.class, ShardSettings.INITIAL)
                  .addValue(KeyspaceMode.class, KeyspaceMode.RAFT)
                  .addValue(HistoryKeeps.class, HistoryKeeps.KEYS)
                  .addValue(Restores.class, Restores.NONE)
                  .addValue(Standby.class, Standby.NONE)
                  .addValue(Handover.class, Handover.NONE)
                  .addValue(Recoveries.class, Recoveries.NONE)
                  .addValue(DeletionBounds.class, DeletionBounds.NONE)
                  .addValue(ShardComparison.class, ShardComparison.NONE)
                  .addValue(Topology.class, Topology.NONE)
                  .addValue(RateLimits.class, RateLimits.NONE)
                  .addValue(NodeCapacity.class, NodeCapacity.UNKNOWN)
                  .addValue(AccessState.class, AccessState.EMPTY))
          .build();

  /** The annotations of {@link User}, whose package knows no JSON. */
  record UserMembers(
      String name,
      List<Grant> grants,
      AdminLevel admin,
      List<StoredToken> tokens,
      @OmittedIfDefault RateLimits limits) {}

  /** Leaves the first feature level out of the text, as stored states of that level lack it. */
  static final class IsFirstLevel {
    @Override
    public boolean equals(@Nullable Object level) {
      return level instanceof Integer number && number == FeatureLevel.FIRST;
    }

    @Override
    public int hashCode() {
      return FeatureLevel.FIRST;
    }
  }

  /** Gives {@link OmittedIfDefault} its effect. */
  private static final class DefaultMembers extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public JsonInclude.Value findPropertyInclusion(Annotated member) {
      return member.hasAnnotation(OmittedIfDefault.class)
          ? JsonInclude.Value.empty().withValueFilter(IsDefault.class)
          : super.findPropertyInclusion(member);
    }

    /**
     * Takes defaults for constructors' parameters only. A record's field has the same annotation,
     * and two fields of one type would be refused.
     */
    @Override
    public JacksonInject.@Nullable Value findInjectableValue(AnnotatedMember member) {
      return member instanceof AnnotatedParameter ? super.findInjectableValue(member) : null;
    }
  }

  /** Leaves the default of an {@link OmittedIfDefault} member out of the text. */
  static final class IsDefault {
    private static final Set<Object> DEFAULTS =
        Set.of(
            List.of(),
            0L,
            "",
            false,
            ShardSettings.INITIAL,
            KeyspaceMode.RAFT,
            HistoryKeeps.KEYS,
            Restores.NONE,
            Standby.NONE,
            Handover.NONE,
            Recoveries.NONE,
            DeletionBounds.NONE,
            ShardComparison.NONE,
            Topology.NONE,
            RateLimits.NONE,
            NodeCapacity.UNKNOWN,
            AccessState.EMPTY);

    @Override
    public boolean equals(@Nullable Object value) {
      return value != null && DEFAULTS.contains(value);
    }

    @Override
    public int hashCode() {
      return DEFAULTS.hashCode();
    }
  }

  private MetaJson() {}

  public static byte[] encode(Object value) {
    try {
      return JSON.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a record of meta can't be written", e);
    }
  }

  /**
   * Throws {@link IllegalArgumentException} where the bytes are not such a value, as when a newer
   * version wrote them.
   */
  public static <T> T decode(byte[] bytes, Class<T> type) {
    return decode(bytes, type, JSON.reader());
  }

  /** As {@link #decode}, for the answer of another cluster, whose version may add members. */
  public static <T> T decodeKnownMembers(byte[] bytes, Class<T> type) {
    return decode(
        bytes, type, JSON.reader().without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));
  }

  private static <T> T decode(byte[] bytes, Class<T> type, ObjectReader reader) {
    try {
      return Optional.ofNullable(reader.readValue(bytes, type))
          .orElseThrow(
              () -> new IllegalArgumentException("not a " + type.getSimpleName() + ": null"));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "not a " + type.getSimpleName() + ": " + e.getMessage(), e);
    }
  }

  /** As {@link #decode}, for a text that people may have edited: it refuses conflicting members. */
  public static <T> T decodeEdited(byte[] bytes, Class<T> type) {
    T value = decode(bytes, type);
    try {
      DuplicateMembers.refuse(bytes);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    return value;
  }

  /** As {@link #decode}, but empty where another version wrote what this one doesn't understand. */
  public static <T> Optional<T> decodeIfKnown(byte[] bytes, Class<T> type) {
    try {
      return Optional.of(decode(bytes, type));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
