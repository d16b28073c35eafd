package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AccessChange;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.CreatedToken;
import dev.kvorum.client.admin.RemovedUser;
import dev.kvorum.client.admin.RevokedToken;
import dev.kvorum.client.admin.TokenInfo;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.client.admin.UserList;
import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.access.User;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.UserRequests;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.UserCommand;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Lists and changes users and their tokens, on any node. */
record UserService(ClusterControl cluster) {
  void bind(AdminRouter router) {
    router.on(AdminRoutes.USERS, _ -> list());
    router.on(AdminRoutes.USER, call -> show(userName(call.name())));
    router.on(
        AdminRoutes.PUT_USER, call -> put(userName(call.name()), call.request(), call.audit()));
    router.on(
        AdminRoutes.SET_LIMITS,
        call -> setLimits(userName(call.name()), call.request(), call.audit()));
    router.on(AdminRoutes.REMOVE_USER, call -> remove(userName(call.name())));
    router.on(
        AdminRoutes.ADD_TOKEN,
        call -> addToken(userName(call.name()), call.request(), call.audit()));
    router.on(AdminRoutes.REVOKE_TOKEN, call -> revoke(tokenId(call.name())));
  }

  private Answer<UserList> list() {
    return Answer.ok(
        new UserList(
            access().users().stream().map(user -> UserJson.of(user, Optional.empty())).toList()));
  }

  private Answer<UserInfo> show(String name) {
    return access()
        .user(name)
        .map(user -> Answer.ok(UserJson.of(user, Optional.empty())))
        .orElseGet(
            () ->
                Answer.problem(
                    AdminRequestResponses.problem(
                        UserCommand.unknownUser(name), ProblemType.USER_NOT_FOUND)));
  }

  private Answer<UserInfo> put(String name, ServerRequest request, AuditEntry audit) {
    User wanted = UserBody.user(name, request);
    audit.add(UserJson.rights(wanted));
    return change(
        name,
        revision -> new UserCommand.PutUser(revision, name, wanted.grants(), wanted.admin()),
        audit);
  }

  private Answer<UserInfo> setLimits(String name, ServerRequest request, AuditEntry audit) {
    RateLimits limits = UserBody.limits(request);
    audit.add(UserJson.of(limits));
    return change(name, revision -> new UserCommand.SetLimits(revision, name, limits), audit);
  }

  private Answer<UserInfo> change(
      String name, LongFunction<UserCommand> command, AuditEntry audit) {
    UserRequests.Result result = cluster.users().change(command);
    if (result.outcome() instanceof AdminRequestOutcome.Done(ClusterState now)
        && now.access().equals(result.before())) {
      audit.markUnchanged();
    }
    Status status = result.before().user(name).isPresent() ? Status.OK_200 : Status.CREATED_201;
    return answer(
        result,
        ProblemType.USER_NOT_FOUND,
        now -> Answer.of(status, UserJson.of(user(now, name), Optional.of(silentNodes(now)))));
  }

  private Answer<RemovedUser> remove(String name) {
    return answer(
        cluster.users().change(revision -> new UserCommand.RemoveUser(revision, name)),
        ProblemType.USER_NOT_FOUND,
        now -> Answer.ok(new RemovedUser(name, silentNodes(now))));
  }

  private Answer<CreatedToken> addToken(String name, ServerRequest request, AuditEntry audit) {
    UserBody.NewToken added = UserBody.token(request, cluster.checkedMillis());
    Optional<RequestRefusal> conflict = cluster.dateConflict();
    if (conflict.isPresent() && added.stored().expiresAtMillis() != StoredToken.NEVER) {
      return Answer.problem(
          AdminRequestResponses.problem(conflict.get(), ProblemType.USER_NOT_FOUND));
    }
    TokenInfo info = UserJson.of(added.stored());
    audit.add(info);
    return answer(
        cluster
            .users()
            .change(revision -> new UserCommand.AddToken(revision, name, added.stored())),
        ProblemType.USER_NOT_FOUND,
        now -> {
          var created =
              new CreatedToken(
                  info.id(),
                  info.note(),
                  info.createdAt(),
                  info.expiresAt(),
                  name,
                  added.token().text(),
                  silentNodes(now));
          return new Answer<>(
              new HttpResponse.Whole(
                  Status.CREATED_201,
                  List.of(Json.CONTENT_TYPE, CacheControl.NO_STORE),
                  Json.bytes(AdminJson.write(created))));
        });
  }

  private Answer<RevokedToken> revoke(String id) {
    UserRequests.Result result =
        cluster.users().change(revision -> new UserCommand.RevokeToken(revision, id));
    Optional<String> owner = result.before().ownerOf(id).map(User::name);
    return answer(
        result,
        ProblemType.TOKEN_NOT_FOUND,
        now -> Answer.ok(new RevokedToken(id, owner, silentNodes(now))));
  }

  /** A user or token that is gone already may still work on a node that has not heard of that. */
  private <A> Answer<A> answer(
      UserRequests.Result result, ProblemType unknown, Function<ClusterState, Answer<A>> done) {
    return switch (result.outcome()) {
      case AdminRequestOutcome.Done(ClusterState now) -> done.apply(now);
      case AdminRequestOutcome.Refused(RequestRefusal why)
          when why.kind() == RequestRefusal.Kind.UNKNOWN ->
          Answer.problem(
              new Problem(
                  unknown,
                  AdminRequestResponses.problem(why, unknown).detail(),
                  Map.of(
                      "silentNodes",
                      silentNodes(ClusterService.requireMember(cluster.state())).stream()
                          .map(AdminJson::write)
                          .toList())));
      default ->
          new Answer<>(
              AdminRequestResponses.of(
                      result.outcome(), now -> new AccessChange(silentNodes(now)), unknown)
                  .response());
    };
  }

  /** The nodes that have not confirmed a state. */
  private List<AccessChange.Node> silentNodes(ClusterState state) {
    return cluster.users().silentNodes(state).stream()
        .map(node -> new AccessChange.Node(Labels.id(node.id()), node.ordinal(), node.address()))
        .toList();
  }

  private static User user(ClusterState state, String name) {
    return state.access().user(name).orElseThrow();
  }

  private AccessState access() {
    return ClusterService.requireMember(cluster.state()).access();
  }

  private static String userName(String text) {
    if (!User.isName(text)) {
      throw Problem.of(ProblemType.BAD_PARAMETER, "A user's name " + User.NAME_FORM).asException();
    }
    return text;
  }

  private static String tokenId(String text) {
    if (!Token.isId(text)) {
      throw Problem.of(
              ProblemType.BAD_PARAMETER,
              "A token's id is the 12 characters after kvt_. Never put a whole token into a URL.")
          .asException();
    }
    return text;
  }
}
