package dev.kvorum.operator.reconcile;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.CustomResource;
import java.util.function.Supplier;

/** A patch with the status alone, for server-side apply: the operator owns nothing of the spec. */
public final class StatusPatch {

  private StatusPatch() {}

  /**
   * @param empty makes a resource of the same kind
   */
  public static <S, R extends CustomResource<?, S>> R of(R resource, Supplier<R> empty, S status) {
    R patch = empty.get();
    patch.setMetadata(
        new ObjectMetaBuilder()
            .withName(resource.getMetadata().getName())
            .withNamespace(resource.getMetadata().getNamespace())
            .build());
    patch.setStatus(status);
    return patch;
  }
}
