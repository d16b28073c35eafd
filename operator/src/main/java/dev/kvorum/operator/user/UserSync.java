package dev.kvorum.operator.user;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.CreatedToken;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.ClusterNodes;
import dev.kvorum.operator.plan.Reason;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Optional;

/** Gives one user its rights and limits, and its Secret a valid token. */
final class UserSync {

  private static final Logger LOG = System.getLogger(UserSync.class.getName());

  private final ClusterNodes nodes;
  private final KVCluster cluster;
  private final List<Pod> pods;
  private final KVUser user;
  private final DesiredUser desired;

  UserSync(ClusterNodes nodes, KVCluster cluster, List<Pod> pods, KVUser user) {
    this.cluster = cluster;
    this.pods = pods;
    this.nodes = nodes;
    this.user = user;
    this.desired = DesiredUser.of(user);
  }

  /**
   * A read only decides that nothing is to be done. Tokens are judged by the answer to a write,
   * which no node gives from an old state. If they were judged by the read:
   *
   * <ol>
   *   <li>A node is cut off, and a token is made meanwhile.
   *   <li>The operator asks that node, which doesn't know the token.
   *   <li>The operator replaces a valid token, and its clients get 401.
   * </ol>
   *
   * <p>A Secret without an owner isn't adopted by the read either. A salvage releases it for the
   * new cluster, and a node that still runs on the old data would confirm its token.
   *
   * @param onAccepted runs once the user has its rights, and before it gets a token
   */
  UserState rightsAndToken(TokenSecret secret, Runnable onAccepted) throws IOException {
    AdminResponse<UserInfo> read = ask(AdminRoutes.USER.of(desired.name()));
    UserInfo current = read.value();
    if (read.isSuccess() && wouldTakeOverUnasked(current)) {
      return UserState.refused(
          Reason.NAME_TAKEN.word(),
          "the cluster has a user %1$s with tokens of its own: apply a KVUser for it, which keeps them, or remove it by 'kubectl kv users remove %1$s'"
              .formatted(desired.name()));
    }
    TokenPlan plan = TokenPlan.of(current, secret.tokenId());
    if (read.isSuccess()
        && desired.isMetBy(current)
        && leavesLimitsOf(current)
        && plan.changesNothing()
        && secret.isOwned()
        && UserState.silentNodes(user).isEmpty()) {
      onAccepted.run();
      secret.update();
      return ready(plan.kept().orElseThrow(), read);
    }
    AdminResponse<UserInfo> written = putRights(read);
    if (!written.isSuccess()) {
      return UserState.of(written);
    }
    onAccepted.run();
    // Limits that the nodes refuse must not keep a leaked token from being replaced.
    Optional<UserState> failure = putLimits(written.value());
    Optional<String> restored = secret.restoredToken();
    UserState state =
        restored.isPresent() && !hasOperatorToken(written.value())
            ? restore(restored.get(), written, secret)
            : settleTokens(written, secret);
    return state.tokenId().isEmpty() ? state : failure.orElse(state);
  }

  /** Limits that can't be read are absent from the spec, which must not lift the user's limits. */
  private boolean leavesLimitsOf(UserInfo current) {
    return user.lacksOnlyLimits() || desired.hasLimitsOf(current);
  }

  /** Returns the state if that fails. */
  private Optional<UserState> putLimits(UserInfo current) throws IOException {
    if (leavesLimitsOf(current)) {
      return Optional.empty();
    }
    AdminResponse<UserInfo> written =
        ask(AdminRoutes.SET_LIMITS.with(desired.limits(), desired.name()));
    if (written.isSuccess()) {
      log("has the limits " + AdminJson.write(desired.limits()));
      return Optional.empty();
    }
    return Optional.of(UserState.of(written));
  }

  /** The KVUser of a cluster's backups must not give its rights to somebody's tokens. */
  private boolean wouldTakeOverUnasked(UserInfo current) {
    return user.getMetadata().getOwnerReferences().stream()
            .anyMatch(owner -> owner.getKind().equals(HasMetadata.getKind(KVCluster.class)))
        && !current.tokens().isEmpty()
        && !hasOperatorToken(current)
        && !UserState.wasReady(user);
  }

  /**
   * Gives a user that has no token of the operator the one of its restored Secret. A user that has
   * one has got it later: the Secret's token was replaced, perhaps after a leak, and stays revoked.
   */
  private UserState restore(String token, AdminResponse<UserInfo> before, TokenSecret secret)
      throws IOException {
    AdminResponse<CreatedToken> added = addToken(Optional.of(token));
    if (added.isSuccess()) {
      log("has token " + added.value().id() + " of its restored Secret");
    } else if (added.isRefusal()) {
      log("can't get the token of its restored Secret: " + added.why());
    } else {
      return UserState.of(added);
    }
    // A repeated request is refused too, so only the answer to another write tells the result.
    AdminResponse<UserInfo> written = putRights(before);
    return written.isSuccess() ? settleTokens(written, secret) : UserState.of(written);
  }

  /**
   * False for a user that somebody else has created, and for which the resource was never accepted.
   * A stored resource may have the finalizer nevertheless.
   */
  boolean mayRemove() throws IOException {
    if (UserState.wasReady(user)) {
      return true;
    }
    AdminResponse<UserInfo> read = ask(AdminRoutes.USER.of(desired.name()));
    if (read.isSuccess()) {
      UserInfo current = read.value();
      return desired.isMetBy(current) || hasOperatorToken(current);
    }
    if (read.status() == HttpURLConnection.HTTP_NOT_FOUND) {
      return true; // the node may lag, and a token must not outlive its resource
    }
    throw new IOException(read.why());
  }

  /**
   * For a user whose Secret can't be kept: its tokens are still in use, so a right that the spec
   * takes away must go.
   *
   * @return the state if that fails
   */
  Optional<UserState> rightsAlone() throws IOException {
    AdminResponse<UserInfo> read = ask(AdminRoutes.USER.of(desired.name()));
    if (!read.isSuccess()) {
      return Optional.empty();
    }
    AdminResponse<UserInfo> last = desired.isMetBy(read.value()) ? read : putRights(read);
    return last.isSuccess() ? putLimits(last.value()) : Optional.of(UserState.of(last));
  }

  private AdminResponse<UserInfo> putRights(AdminResponse<UserInfo> read) throws IOException {
    AdminResponse<UserInfo> written =
        ask(AdminRoutes.PUT_USER.with(desired.body(), desired.name()));
    if (written.isSuccess() && !(read.isSuccess() && desired.isMetBy(read.value()))) {
      log("has the rights " + AdminJson.write(desired.body()));
    }
    return written;
  }

  private UserState settleTokens(AdminResponse<UserInfo> written, TokenSecret secret)
      throws IOException {
    TokenPlan plan = TokenPlan.of(written.value(), secret.tokenId());
    AdminResponse<?> last = written;
    for (String id : plan.revoked()) {
      AdminResponse<?> revoked = ask(AdminRoutes.REVOKE_TOKEN.of(id));
      if (revoked.isSuccess()) {
        last = revoked;
        log("has lost token " + id + ", which its Secret doesn't have");
      } else if (revoked.status() != HttpURLConnection.HTTP_NOT_FOUND) {
        return UserState.of(revoked);
      }
    }
    if (plan.kept().isEmpty()) {
      return newToken(secret);
    }
    secret.update();
    return ready(plan.kept().get(), last);
  }

  /** A token that doesn't reach the Secret is revoked by the next reconciliation. */
  private UserState newToken(TokenSecret secret) throws IOException {
    secret.checkWritable();
    AdminResponse<CreatedToken> made = addToken(Optional.empty());
    if (!made.isSuccess()) {
      return UserState.of(made);
    }
    CreatedToken token = made.value();
    secret.write(token.token());
    String id = token.id();
    log("has the new token " + id);
    return ready(id, made);
  }

  private AdminResponse<CreatedToken> addToken(Optional<String> token) throws IOException {
    return ask(
        AdminRoutes.ADD_TOKEN.with(
            new AdminBodies.NewToken(ObjectNames.TOKEN_NOTE, Optional.empty(), token),
            desired.name()));
  }

  private <A> AdminResponse<A> ask(AdminRequest<A> request) throws IOException {
    return nodes.ask(cluster, pods, request);
  }

  private static boolean hasOperatorToken(UserInfo user) {
    return user.tokens().stream().anyMatch(token -> token.note().equals(ObjectNames.TOKEN_NOTE));
  }

  /**
   * @param last a node that has confirmed the last change has all before it, too
   */
  private UserState ready(String tokenId, AdminResponse<?> last) {
    return UserState.ready(tokenId, UserState.silentNodes(user.getSpec().cluster(), last));
  }

  private void log(String what) {
    LOG.log(
        Level.INFO,
        "{0}/{1}: user {2} {3}",
        user.getMetadata().getNamespace(),
        user.getSpec().cluster(),
        desired.name(),
        what);
  }
}
