package dev.kvorum.operator.keyspace;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.ClusterNodes;
import dev.kvorum.operator.observe.KeyspacePhases;
import dev.kvorum.operator.reconcile.EventPublisher;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Drops the keyspace of a deleted resource, or reports in an Event why it stays. */
final class KeyspaceDrop {
  private static final String NEVER_ACCEPTED = "this resource was not accepted for it";

  private final ClusterNodes nodes;
  private final EventPublisher events;

  KeyspaceDrop(ClusterNodes nodes, EventPublisher events) {
    this.nodes = nodes;
    this.events = events;
  }

  /**
   * @param rivals the other resources of the keyspace that are to stay
   * @throws IOException if no node has confirmed the drop, so that the resource must stay
   */
  void run(KVKeyspace resource, Optional<KVCluster> cluster, List<KVKeyspace> rivals)
      throws IOException {
    if (!RecordedStatus.of(resource).mayOwnKeyspace()) {
      kept(resource, NEVER_ACCEPTED);
    } else if (cluster.isEmpty() || cluster.get().isMarkedForDeletion()) {
      kept(resource, "its KVCluster is deleted, and storage.retain decides about the data");
    } else if (!rivals.isEmpty()) {
      kept(
          resource,
          "KVKeyspace %s names it, too".formatted(rivals.getFirst().getMetadata().getName()));
    } else if (resource.keyspace().equals(DesiredKeyspace.DEFAULT)) {
      kept(resource, "every cluster needs it");
    } else {
      drop(resource, cluster.get());
    }
  }

  private void drop(KVKeyspace resource, KVCluster cluster) throws IOException {
    AdminResponse<KeyspaceInfo> read =
        nodes.ask(cluster, AdminRoutes.KEYSPACE.of(resource.keyspace()));
    if (read.status() == HttpURLConnection.HTTP_NOT_FOUND) {
      // The answer to an earlier attempt may have been lost.
      dropped(
          resource,
          cluster,
          "is gone already: 'kubectl kv keyspaces list' shows whether it can be restored");
      return;
    }
    if (!read.isSuccess()) {
      throw new IOException(read.why());
    }
    KeyspaceInfo current = read.value();
    if (KeyspacePhases.isSwitching(current)) {
      throw new IOException("the keyspace is switching to a standby");
    }
    if (KeyspacePhases.isRetired(current)) {
      kept(resource, "it is retired, and stays until a standby of this cluster replaces it");
      return;
    }
    // A restore changes the id. If the status has another one, the settings must fit.
    String id = current.id();
    if (!RecordedStatus.of(resource).id().equals(Optional.of(id))
        && !DesiredKeyspace.of(resource).isMetBy(current)) {
      kept(resource, NEVER_ACCEPTED);
      return;
    }
    Optional<String> keep = Optional.ofNullable(resource.getSpec().keepDropped());
    var request = AdminRoutes.DROP_KEYSPACE.of(id).withParameter("confirm", id);
    AdminResponse<?> end =
        nodes.ask(cluster, keep.map(time -> request.withParameter("keep", time)).orElse(request));
    if (!end.isSuccess()) {
      throw new IOException(end.why());
    }
    dropped(
        resource,
        cluster,
        keep.flatMap(DurationText::parse).filter(Duration::isZero).isPresent()
            ? "is deleted with its data"
            : "is dropped: 'kubectl kv keyspaces undrop %s' restores it within %s"
                .formatted(id, keep.orElse("7 days")));
  }

  /** The Event is the cluster's, where {@code kubectl describe} still finds it. */
  private void dropped(KVKeyspace resource, KVCluster cluster, String outcome) {
    events.publish(
        cluster,
        Level.INFO,
        "KeyspaceDropped",
        "KVKeyspace %s was deleted, and keyspace %s %s"
            .formatted(resource.getMetadata().getName(), resource.keyspace(), outcome));
  }

  private void kept(KVKeyspace resource, String why) {
    events.publish(
        resource,
        Level.WARNING,
        "KeyspaceKept",
        "keyspace %s is not dropped: %s".formatted(resource.keyspace(), why));
  }
}
