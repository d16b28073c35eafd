package dev.kvorum.operator.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Fits a status to the installed CRD. Where users apply the CRD by hand, it may still be that of an
 * earlier operator, and the API server refuses a whole status for one unknown field.
 */
final class InstalledCrd {
  static final long AGAIN_NANOS = Duration.ofMinutes(1).toNanos();

  private static final Logger LOG = System.getLogger(InstalledCrd.class.getName());
  private static final KubernetesSerialization JSON = new KubernetesSerialization();

  /** Any authenticated client may read it. */
  private static final String SCHEMAS = "/openapi/v3/apis/kvorum.dev/v1alpha1";

  private final KubernetesClient client;
  private final String pointer;
  private final LongSupplier nanos;
  private volatile Optional<Answer> last = Optional.empty();

  /**
   * @param schema of the status; missing if it couldn't be read
   */
  private record Answer(JsonNode schema, long since) {}

  /**
   * @param nanos a monotonic clock
   */
  InstalledCrd(KubernetesClient client, Class<? extends HasMetadata> kind, LongSupplier nanos) {
    this.client = client;
    this.pointer =
        "/components/schemas/dev.kvorum.v1alpha1.%s/properties/status"
            .formatted(HasMetadata.getKind(kind));
    this.nanos = nanos;
  }

  /** The status without fields that the CRD lacks. A CRD that has them all isn't read again. */
  @SuppressWarnings("unchecked") // a record has no subclasses
  <S extends Record> S withKnownFields(S status) {
    JsonNode whole = JSON.convertValue(status, JsonNode.class);
    long now = nanos.getAsLong();
    if (last.filter(each -> now - each.since() < AGAIN_NANOS || fits(whole, each.schema()))
        .isEmpty()) {
      last = Optional.of(new Answer(read(), now));
    }
    return (S) JSON.convertValue(pruned(whole.deepCopy(), last.get().schema()), status.getClass());
  }

  private static boolean fits(JsonNode value, JsonNode schema) {
    return !schema.isMissingNode() && pruned(value.deepCopy(), schema).equals(value);
  }

  private static JsonNode pruned(JsonNode value, JsonNode schema) {
    JsonNode properties = schema.path("properties");
    if (value instanceof ObjectNode object && !properties.isMissingNode()) {
      object
          .properties()
          .removeIf(member -> !properties.has(member.getKey()) && !member.getValue().isNull());
      object.forEachEntry((name, member) -> pruned(member, properties.path(name)));
    } else if (value.isArray()) {
      value.forEach(item -> pruned(item, schema.path("items")));
    }
    return value;
  }

  private JsonNode read() {
    try {
      String schemas = client.raw(SCHEMAS);
      return schemas == null
          ? MissingNode.getInstance()
          : JSON.unmarshal(schemas, JsonNode.class).at(pointer);
    } catch (KubernetesClientException e) {
      LOG.log(Level.WARNING, "can''t read which fields the CRD has: {0}", e.getMessage());
      return last.map(Answer::schema).orElse(MissingNode.getInstance());
    }
  }
}
