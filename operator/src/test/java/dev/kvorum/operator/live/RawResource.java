package dev.kvorum.operator.live;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.operator.api.ExtremeValue;
import dev.kvorum.operator.reconcile.ApiErrors;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** One of Kvorum's resources as plain JSON, which can hold values that the classes can't. */
record RawResource(LiveCluster namespace, String kind, String name) {

  private static final JsonMapper JSON = new JsonMapper();
  private static final int INVALID = 422;

  /** Why the API server would refuse a new resource with this value. */
  static Optional<String> refusal(LiveCluster namespace, ExtremeValue extreme) {
    JsonNode spec = ExtremeValue.inContext(List.of(extreme));
    var asked = new RawResource(namespace, extreme.kind(), "asked").resource(spec);
    return refusal(() -> asked.dryRun().create());
  }

  /** Returns the API server's refusal. */
  Optional<String> create(JsonNode spec) {
    return refusal(() -> resource(spec).create());
  }

  private static Optional<String> refusal(Runnable request) {
    try {
      request.run();
      return Optional.empty();
    } catch (KubernetesClientException e) {
      if (e.getCode() != INVALID) {
        throw e;
      }
      return Optional.of(ApiErrors.message(e));
    }
  }

  void replaceSpec(JsonNode spec) {
    var patch = List.of(Map.of("op", "replace", "path", "/spec", "value", spec));
    resource().patch(PatchContext.of(PatchType.JSON), Serialization.asJson(patch));
  }

  void delete() {
    resource().delete();
  }

  void awaitGone() {
    Eventually.that(name + " is gone", () -> read().isMissingNode(), this::read);
  }

  /** A missing node once the resource is gone. */
  JsonNode read() {
    GenericKubernetesResource found = resource().get();
    return found == null ? MissingNode.getInstance() : JSON.valueToTree(found);
  }

  /** Waits until the operator has written a condition for the current spec; returns the status. */
  JsonNode awaitStatus() {
    var last = new AtomicReference<JsonNode>();
    Eventually.that(
        name + " has a current status",
        () -> {
          JsonNode resource = last.updateAndGet(_ -> read());
          return resource
              .at("/status/conditions")
              .findValuesAsText("observedGeneration")
              .contains(resource.at("/metadata/generation").asText());
        },
        () -> last.get().path("status"));
    return last.get().path("status");
  }

  /** A missing node if the status has none of this type. */
  static JsonNode condition(JsonNode status, String type) {
    return status
        .path("conditions")
        .valueStream()
        .filter(each -> each.path("type").asText().equals(type))
        .findAny()
        .orElse(MissingNode.getInstance());
  }

  private Resource<GenericKubernetesResource> resource() {
    return resource(MissingNode.getInstance());
  }

  private Resource<GenericKubernetesResource> resource(JsonNode spec) {
    var resource = new GenericKubernetesResource();
    resource.setApiVersion("kvorum.dev/v1alpha1");
    resource.setKind(kind);
    resource.setMetadata(new ObjectMetaBuilder().withName(name).build());
    resource.setAdditionalProperty("spec", spec);
    var definition =
        new ResourceDefinitionContext.Builder()
            .withGroup("kvorum.dev")
            .withVersion("v1alpha1")
            .withKind(kind)
            .withPlural(kind.toLowerCase(Locale.ROOT) + "s")
            .withNamespaced(true)
            .build();
    var all =
        namespace
            .client()
            .genericKubernetesResources(definition)
            .inNamespace(namespace.namespace());
    return spec.isMissingNode() ? all.withName(name) : all.resource(resource);
  }
}
