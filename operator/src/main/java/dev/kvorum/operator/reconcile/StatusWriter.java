package dev.kvorum.operator.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KvorumResource;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Writes the status of one kind of resource, by server-side apply. The API server refuses a whole
 * status for one field. The fields that it has refused then keep their last values, all others are
 * written, and the condition {@code StatusStale} says so.
 */
public final class StatusWriter<S extends Record & HasConditions> {

  private static final Logger LOG = System.getLogger(StatusWriter.class.getName());
  private static final KubernetesSerialization JSON = new KubernetesSerialization();

  private static final String STALE = "StatusStale";

  /** What health checks and {@code kubectl wait} go by. */
  private static final Set<String> ESSENTIAL = Set.of("conditions", "observedGeneration", "phase");

  /** A field of the status in the API server's message. */
  private static final Pattern FIELD = Pattern.compile("\\bstatus\\.(\\w+)");

  /** The API server checks schema, rules and size one after the other, and may refuse each. */
  private static final int ATTEMPTS_MAX = 4;

  private static final int CONFLICTS_MAX = 5;

  private static final PatchContext APPLY =
      new PatchContext.Builder()
          .withPatchType(PatchType.SERVER_SIDE_APPLY)
          .withFieldManager(ServerSideApply.FIELD_MANAGER)
          .withForce(true)
          .build();

  private final KubernetesClient client;
  private final InstalledCrd crd;

  public StatusWriter(KubernetesClient client, Class<? extends CustomResource<?, S>> kind) {
    this.client = client;
    crd = new InstalledCrd(client, kind, System::nanoTime);
  }

  /**
   * @param resource as it was read, with its last status
   */
  public void write(CustomResource<?, S> resource, S status) {
    write(resource, status, Map.of());
  }

  /** Fails with a conflict if the resource has changed since it was read. */
  public void writeIfUnchanged(CustomResource<?, S> resource, S status) {
    write(resource, status, Map.of("resourceVersion", resource.getMetadata().getResourceVersion()));
  }

  /**
   * Drops the status if the resource has been deleted and applied again since it was read: the new
   * one would be {@code Ready} before it has a pod. The API server finds the resource by its name,
   * so each attempt names the version that was read.
   */
  void writeUnlessReplaced(CustomResource<?, S> resource, S status) {
    Optional<CustomResource<?, S>> same = Optional.of(resource);
    for (int attempt = 1; same.isPresent(); attempt++) {
      try {
        writeIfUnchanged(same.get(), status);
        return;
      } catch (KubernetesClientException e) {
        if (attempt == CONFLICTS_MAX || !ApiErrors.isConflict(e)) {
          throw e;
        }
        same = ClusterResources.current(client, resource);
      }
    }
  }

  private void write(CustomResource<?, S> resource, S status, Map<String, String> preconditions) {
    if (resource instanceof KvorumResource<?, ?> read && !read.statusProblems().isEmpty()) {
      LOG.log(
          Level.WARNING,
          "the last status of {0} was read in part: {1}",
          resource.getMetadata().getName(),
          read.statusProblems());
    }
    ObjectNode fields = json(status);
    SortedSet<String> stale = new TreeSet<>();
    for (int attempt = 1; ; attempt++) {
      try {
        apply(resource, fields, preconditions);
        return;
      } catch (KubernetesClientException e) {
        if (attempt == ATTEMPTS_MAX || !revertRefused(e, fields, resource, stale)) {
          throw e;
        }
        addCondition(fields, staleCondition(resource, stale, ApiErrors.message(e)));
      }
    }
  }

  /**
   * Leaves out objects without members. Server-side apply takes the former members out of such an
   * object, which leaves {@code null}, and the schema allows no {@code null}.
   */
  private ObjectNode json(S status) {
    ObjectNode json = JSON.convertValue(crd.withKnownFields(status), ObjectNode.class);
    removeEmptyObjects(json);
    return json;
  }

  private static void removeEmptyObjects(JsonNode value) {
    value.forEach(StatusWriter::removeEmptyObjects);
    if (value instanceof ObjectNode object) {
      object.removeIf(member -> member.isObject() && member.isEmpty());
    }
  }

  private void apply(HasMetadata resource, ObjectNode status, Map<String, String> preconditions) {
    ObjectNode patch = status.objectNode();
    patch.put("apiVersion", resource.getApiVersion()).put("kind", resource.getKind());
    ObjectNode metadata = patch.putObject("metadata").put("name", resource.getMetadata().getName());
    preconditions.forEach(metadata::put);
    patch.set("status", status);
    client
        .resource(resource)
        .subresource("status")
        .patch(APPLY, client.getKubernetesSerialization().asJson(patch));
  }

  /**
   * Gives the fields that a refusal names their last values, or removes them if those are refused
   * too. A refusal that names none reverts all but the essential ones.
   *
   * @param stale gets the reverted fields
   * @return whether another attempt can help
   */
  private boolean revertRefused(
      KubernetesClientException e,
      ObjectNode fields,
      CustomResource<?, S> resource,
      Set<String> stale) {
    JsonNode last = resource.getStatus() == null ? fields.objectNode() : json(resource.getStatus());
    List<String> named =
        FIELD
            .matcher(ApiErrors.message(e))
            .results()
            .map(match -> match.group(1))
            .filter(name -> !ESSENTIAL.contains(name))
            .distinct()
            .toList();
    List<String> refused =
        named.isEmpty() && isRefusal(e)
            ? fields
                .propertyStream()
                .map(Map.Entry::getKey)
                .filter(name -> !ESSENTIAL.contains(name) && !stale.contains(name))
                .toList()
            : named;
    for (String name : refused) {
      if (stale.add(name) && last.has(name)) {
        fields.set(name, last.get(name));
      } else {
        fields.remove(name);
      }
    }
    return !refused.isEmpty();
  }

  private static boolean isRefusal(KubernetesClientException e) {
    return ApiErrors.isRefusal(e) || e.getCode() == HttpURLConnection.HTTP_ENTITY_TOO_LARGE;
  }

  private Condition staleCondition(CustomResource<?, S> resource, Set<String> stale, String why) {
    List<Condition> before = HasConditions.find(resource.getStatus(), STALE).stream().toList();
    String message =
        "the API server refuses the status, so these fields may be out of date: %s. It says: %s"
            .formatted(String.join(", ", stale), why);
    if (before.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "{0} {1}: {2}",
          resource.getKind(),
          resource.getMetadata().getName(),
          message);
    }
    return new ConditionMetadata(resource.getMetadata().getGeneration(), before, Instant.now())
        .condition(STALE, true, "Refused", message);
  }

  private static void addCondition(ObjectNode status, Condition condition) {
    ArrayNode conditions = status.withArrayProperty("conditions");
    conditions.removeIf(each -> each.path("type").asText().equals(condition.getType()));
    conditions.add(JSON.convertValue(condition, JsonNode.class));
  }
}
