package dev.kvorum.operator.backup;

import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.observe.KeyspacePhases;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Says what the Job of a restore or of a standby still has to wait for. */
public record JobNeeds(KubernetesClient client) {

  /**
   * Names a KVKeyspace of the cluster whose keyspace is about to be made.
   *
   * @param there the keyspaces that the cluster has
   * @param matters chooses keyspaces by their names
   */
  public Optional<String> missingKeyspace(
      KVCluster cluster, List<KeyspaceInfo> there, Predicate<String> matters) {
    return client
        .resources(KVKeyspace.class)
        .inNamespace(cluster.getMetadata().getNamespace())
        .list()
        .getItems()
        .stream()
        .filter(each -> each.getSpec().cluster().equals(cluster.getMetadata().getName()))
        .filter(each -> matters.test(each.keyspace()) && !isTaken(each.keyspace(), there))
        .filter(
            each ->
                !each.isMarkedForDeletion() && HasConditions.refusal(each.getStatus()).isEmpty())
        .findFirst()
        .map(each -> "KVKeyspace %s has no keyspace yet".formatted(each.getMetadata().getName()));
  }

  private static boolean isTaken(String name, List<KeyspaceInfo> there) {
    return there.stream()
        .anyMatch(
            each ->
                KeyspacePhases.isStandbyOf(name, each)
                    || (each.name().equals(name) && !each.phase().equals("creating")));
  }

  /** Creates the user if it is missing, and says why it has no token yet. */
  public Optional<String> unreadyUser(KVUser wanted) {
    var resource = client.resource(wanted);
    KVUser user = Optional.ofNullable(resource.get()).orElseGet(resource::create);
    Optional<Condition> ready = HasConditions.find(user.getStatus(), "Ready");
    if (ready.filter(each -> each.getStatus().equals("True")).isPresent()) {
      return Optional.empty();
    }
    String why = ready.map(each -> ": " + each.getMessage()).orElse("");
    return Optional.of("KVUser %s is not ready%s".formatted(user.getMetadata().getName(), why));
  }
}
