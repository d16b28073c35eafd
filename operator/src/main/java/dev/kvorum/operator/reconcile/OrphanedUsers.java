package dev.kvorum.operator.reconcile;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.TokenInfo;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.client.admin.UserList;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.AdminEndpoint;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.NodeAdminClient;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.TreeSet;

/**
 * Removes the users that have a token of the operator, and whose KVUser is gone. The finalizer
 * alone misses some:
 *
 * <ol>
 *   <li>A KVCluster is deleted, and its volumes stay.
 *   <li>A KVUser is deleted, and there is no node to tell.
 *   <li>The cluster is applied again, and takes that user's token.
 * </ol>
 */
final class OrphanedUsers {

  private static final Logger LOG = System.getLogger(OrphanedUsers.class.getName());

  private final KubernetesClient client;
  private final NodeAdminClient admin;
  private final EventPublisher events;

  OrphanedUsers(KubernetesClient client, NodeAdminClient admin, EventPublisher events) {
    this.client = client;
    this.admin = admin;
    this.events = events;
  }

  /** A failure is logged, and the next reconciliation tries again. */
  void remove(KVCluster cluster, AdminEndpoint node) {
    String name = cluster.getMetadata().getName();
    String namespace = cluster.getMetadata().getNamespace();
    try {
      // The tokens are read first: a KVUser exists before its token does.
      Set<String> users = usersWithOperatorToken(node);
      if (users.isEmpty()) {
        return;
      }
      client.resources(KVUser.class).inNamespace(namespace).list().getItems().stream()
          .filter(user -> user.getSpec().cluster().equals(name))
          .filter(user -> !user.isMarkedForDeletion())
          .forEach(user -> users.remove(user.user()));
      for (String user : users) {
        AdminResponse<?> answer = admin.send(node, AdminRoutes.REMOVE_USER.of(user));
        if (answer.isSuccess()) {
          events.publish(
              cluster,
              Level.INFO,
              "UserRemoved",
              "user %s is removed with its tokens, as it has no KVUser".formatted(user));
        } else {
          LOG.log(
              Level.WARNING,
              "{0}/{1}: user {2} has no KVUser: {3}",
              namespace,
              name,
              user,
              answer.why());
        }
      }
    } catch (IOException | KubernetesClientException e) {
      LOG.log(
          e instanceof IOException ? Level.DEBUG : Level.WARNING, // a node stops in each roll
          "{0}/{1}: users of deleted KVUsers can''t be removed now: {2}",
          namespace,
          name,
          e.getMessage());
    }
  }

  private Set<String> usersWithOperatorToken(AdminEndpoint node) throws IOException {
    AdminResponse<UserList> answer = admin.send(node, AdminRoutes.USERS.of());
    if (!answer.isSuccess()) {
      throw new IOException(answer.why());
    }
    Set<String> users = new TreeSet<>();
    for (UserInfo user : answer.value().users()) {
      for (TokenInfo token : user.tokens()) {
        if (token.note().equals(ObjectNames.TOKEN_NOTE)) {
          users.add(user.name());
        }
      }
    }
    return users;
  }
}
