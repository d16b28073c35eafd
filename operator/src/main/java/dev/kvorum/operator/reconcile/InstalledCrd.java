package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVClusterStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Knows whether the installed CRD has a newer field of the status. Where users apply the CRD by
 * hand, it may still be that of an earlier operator, and the API server refuses a whole status for
 * one unknown field.
 */
public final class InstalledCrd {

  static final long AGAIN_NANOS = Duration.ofMinutes(1).toNanos();

  /** Any authenticated client may read it. */
  private static final String SCHEMA = "/openapi/v3/apis/kvorum.dev/v1alpha1";

  private final KubernetesClient client;
  private final String field;
  private final LongSupplier nanos;
  private volatile Optional<Answer> last = Optional.empty();

  private record Answer(boolean current, long since) {}

  /**
   * @param field a name that no earlier CRD of the group has
   * @param nanos a monotonic clock
   */
  public InstalledCrd(KubernetesClient client, String field, LongSupplier nanos) {
    this.client = client;
    this.field = field;
    this.nanos = nanos;
  }

  /** The status without fields that the CRD lacks. */
  KVClusterStatus withKnownFields(KVClusterStatus status) {
    return status.minStorageSize() == null || isCurrent() ? status : status.withoutMinStorageSize();
  }

  /** A current CRD isn't checked again. */
  public boolean isCurrent() {
    long now = nanos.getAsLong();
    if (last.filter(each -> each.current() || now - each.since() < AGAIN_NANOS).isEmpty()) {
      last = Optional.of(new Answer(ask(), now));
    }
    return last.get().current();
  }

  private boolean ask() {
    try {
      String schema = client.raw(SCHEMA);
      return schema != null && schema.contains("\"" + field + "\"");
    } catch (KubernetesClientException e) {
      return false; // only this field is missing until the next try
    }
  }
}
