package dev.kvorum.operator.user;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.api.KVUserStatus;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.PodSecuritySettings;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.ClusterNodes;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.reconcile.ApiErrors;
import dev.kvorum.operator.reconcile.ClusterResources;
import dev.kvorum.operator.reconcile.EventPublisher;
import dev.kvorum.operator.reconcile.ResourceProblems;
import dev.kvorum.operator.reconcile.StatusWriter;
import dev.kvorum.operator.tls.ClusterCertificates;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.PrimaryUpdateAndCacheUtils;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes users, keeps their rights and tokens, and removes a user with its resource. The operator
 * may not watch Secrets, so it finds a deleted one at its next reconciliation.
 */
@ControllerConfiguration(
    name = "kvuser",
    fieldManager = ObjectNames.OPERATOR,
    triggerReconcilerOnAllEvents = true)
// The successor of PrimaryUpdateAndCacheUtils fills a cache that can list deleted resources.
@SuppressWarnings("removal")
public final class UserReconciler implements Reconciler<KVUser> {

  static final String FINALIZER = KVCluster.GROUP + "/revoke-tokens";

  private static final Duration WAITING = Duration.ofSeconds(2);
  private static final Duration IDLE = Duration.ofSeconds(15);

  private final KubernetesClient client;
  private final ClusterNodes nodes;
  private final EventPublisher events;
  private final StatusWriter<KVUserStatus> statusWriter;

  /**
   * @param identity the operator's name in Events
   */
  public UserReconciler(KubernetesClient client, NodeAdminClient admin, String identity) {
    this.client = client;
    this.nodes = new ClusterNodes(client, admin);
    this.events = new EventPublisher(client, identity);
    this.statusWriter = new StatusWriter<>(client, KVUser.class);
  }

  @Override
  public UpdateControl<KVUser> reconcile(KVUser user, Context<KVUser> context) {
    if (context.isPrimaryResourceDeleted()
        || user.isMarkedForDeletion() && !user.hasFinalizer(FINALIZER)) {
      return UpdateControl.noUpdate();
    }
    Optional<KVUser> older =
        ClusterResources.olderRival(
            user, rivals(user, context), each -> each.hasFinalizer(FINALIZER));
    if (user.isMarkedForDeletion()) {
      Optional<String> obstacle = older.isPresent() ? Optional.empty() : remove(user);
      if (obstacle.isPresent()) {
        return status(
            user,
            UserState.waiting("NotRevoked", "its tokens can't be revoked yet: " + obstacle.get()));
      }
      PrimaryUpdateAndCacheUtils.removeFinalizer(context, FINALIZER);
      return UpdateControl.noUpdate();
    }
    if (user.lacksOnlyLimits() && user.hasFinalizer(FINALIZER) && older.isEmpty()) {
      return status(user, syncWithoutLimits(user, context));
    }
    return status(
        user,
        user.specProblem()
            .map(problem -> UserState.refused(ResourceProblems.INVALID_SPEC, problem))
            .or(() -> older.map(UserReconciler::nameTaken))
            .orElseGet(() -> observe(user, context)));
  }

  @Override
  public ErrorStatusUpdateControl<KVUser> updateErrorStatus(
      KVUser cached, Context<KVUser> context, Exception e) {
    return ResourceProblems.afterFailure(
        client, cached, e, (user, why) -> status(user, UserState.failed(user, why)));
  }

  private UpdateControl<KVUser> status(KVUser user, UserState state) {
    KVUserStatus status = state.asStatusOf(user, Instant.now());
    ResourceProblems.warnOfNew(events, user, status);
    statusWriter.write(user, status);
    return UpdateControl.<KVUser>noUpdate().rescheduleAfter(state.rests() ? IDLE : WAITING);
  }

  private static UserState nameTaken(KVUser older) {
    return UserState.refused(
        Reason.NAME_TAKEN.word(),
        "KVUser %s is older and of the same user".formatted(older.getMetadata().getName()));
  }

  /**
   * Unreadable limits must not keep a right from being withdrawn, or a token from being replaced.
   */
  private UserState syncWithoutLimits(KVUser user, Context<KVUser> context) {
    UserState rest = observe(user, context);
    return UserState.refused(
        ResourceProblems.INVALID_SPEC,
        "%s. The limits stay as they are. As for the rights and the token: %s"
            .formatted(user.specProblem().orElseThrow(), rest.message()));
  }

  private UserState observe(KVUser user, Context<KVUser> context) {
    try {
      Optional<KVCluster> cluster = clusterOf(user);
      return cluster.isPresent()
          ? sync(user, cluster.get(), context)
          : UserState.waiting(
              "ClusterMissing", "there is no KVCluster " + user.getSpec().cluster());
    } catch (IOException e) {
      return UserState.waiting("NoNodeAnswers", String.valueOf(e.getMessage()));
    } catch (KubernetesClientException e) {
      return UserState.waiting(Reason.APPLY_FAILED.word(), ApiErrors.message(e));
    }
  }

  /**
   * The finalizer says that the resource has taken its user over. So the deletion of a resource
   * that was refused from the start leaves a user of that name alone.
   */
  private UserState sync(KVUser user, KVCluster cluster, Context<KVUser> context)
      throws IOException {
    List<Pod> pods = nodes.pods(cluster);
    UserSync sync = new UserSync(nodes, cluster, pods, user);
    ConnectionKeys connection =
        ConnectionKeys.of(
            cluster,
            pods.stream().map(pod -> PodSecuritySettings.of(pod.getSpec())).toList(),
            ClusterCertificates.publishedCas(client, cluster));
    UserState refused;
    try {
      TokenSecret secret = TokenSecret.read(client, user, connection);
      if (secret.isOwned()) {
        secret.update(); // also while no node answers
      }
      if (!secret.isForeign()) {
        if (user.hasFinalizer(FINALIZER)) {
          return sync.rightsAndToken(secret, () -> {});
        }
        secret.checkWritable();
        return sync.rightsAndToken(
            secret, () -> PrimaryUpdateAndCacheUtils.addFinalizer(context, FINALIZER));
      }
      refused =
          UserState.refused(
              Reason.NAME_TAKEN.word(),
              "Secret %s exists and doesn't belong to this KVUser, so it is left unchanged: give the user another name, or delete the Secret if it isn't needed"
                  .formatted(TokenSecret.name(user)));
    } catch (KubernetesClientException e) {
      if (!ApiErrors.isRefusal(e)) {
        throw e;
      }
      refused =
          UserState.refused(
              Reason.SECRET_FORBIDDEN.word(),
              "the operator can't keep Secret %s, for which it needs the ClusterRole kvorum-operator-secrets: %s"
                  .formatted(TokenSecret.name(user), ApiErrors.message(e)));
    }
    return user.hasFinalizer(FINALIZER) ? sync.rightsAlone().orElse(refused) : refused;
  }

  /**
   * Removes the user with all its tokens, unless its cluster is gone or the user is not this
   * resource's.
   *
   * @return why that isn't possible now
   */
  private Optional<String> remove(KVUser user) {
    try {
      Optional<KVCluster> cluster = clusterOf(user).filter(each -> !each.isMarkedForDeletion());
      if (cluster.isEmpty()) {
        return Optional.empty();
      }
      if (!new UserSync(nodes, cluster.get(), nodes.pods(cluster.get()), user).mayRemove()) {
        events.publish(
            user,
            Level.WARNING,
            "UserKept",
            "user %s is not removed: this resource was not accepted for it".formatted(user.user()));
        return Optional.empty();
      }
      AdminResponse<?> end = nodes.ask(cluster.get(), AdminRoutes.REMOVE_USER.of(user.user()));
      if (end.isSuccess()) {
        events.publish(
            cluster.get(),
            Level.INFO,
            "UserRemoved",
            "KVUser %s was deleted, and user %s is removed with its tokens"
                .formatted(user.getMetadata().getName(), user.user()));
      }
      List<String> silent = UserState.silentNodes(user.getSpec().cluster(), end);
      if (!silent.isEmpty()) {
        events.publish(
            cluster.get(),
            Level.WARNING,
            "NodesSilent",
            "user %s is removed, but these nodes may still take its tokens: %s"
                .formatted(user.user(), String.join(", ", silent)));
      }
      return end.isSuccess() || end.status() == HttpURLConnection.HTTP_NOT_FOUND
          ? Optional.empty()
          : Optional.of(end.why());
    } catch (IOException | KubernetesClientException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private Optional<KVCluster> clusterOf(KVUser user) {
    return ClusterResources.cluster(client, user, user.getSpec().cluster());
  }

  /** The resources of the same user that are to stay. */
  private static Stream<KVUser> rivals(KVUser user, Context<KVUser> context) {
    return context
        .getPrimaryCache()
        .list(user.getMetadata().getNamespace())
        .filter(each -> !each.isMarkedForDeletion())
        .filter(each -> each.getSpec().cluster().equals(user.getSpec().cluster()))
        .filter(each -> each.user().equals(user.user()));
  }
}
