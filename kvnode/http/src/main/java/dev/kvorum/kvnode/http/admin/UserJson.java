package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AccessChange;
import dev.kvorum.client.admin.AdminBodies.UserRights;
import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.client.admin.TokenInfo;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.access.User;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Users and tokens as JSON, without the hashes of tokens. */
final class UserJson {

  private UserJson() {}

  static UserInfo of(User user, Optional<List<AccessChange.Node>> silentNodes) {
    UserRights rights = rights(user);
    return new UserInfo(
        user.name(),
        rights.grants(),
        rights.admin(),
        Optional.of(of(user.limits())).filter(limits -> !limits.equals(UserInfo.Limits.NONE)),
        user.tokens().stream().map(UserJson::of).toList(),
        silentNodes);
  }

  static UserInfo.Limits of(RateLimits limits) {
    return new UserInfo.Limits(limits.requestsPerSecond(), limits.bytesPerSecond());
  }

  static TokenInfo of(StoredToken token) {
    return new TokenInfo(
        token.id(),
        token.note(),
        time(token.createdAtMillis()),
        Optional.of(token.expiresAtMillis())
            .filter(at -> at != StoredToken.NEVER)
            .map(UserJson::time));
  }

  static UserRights rights(User user) {
    return new UserRights(
        grants(user.grants()),
        Optional.of(user.admin()).filter(level -> level != AdminLevel.NONE).map(AdminLevel::text));
  }

  static List<UserInfo.Grant> grants(List<Grant> grants) {
    return grants.stream()
        .map(
            grant ->
                new UserInfo.Grant(
                    grant.keyspace(),
                    grant.prefix(),
                    grant.may().stream().map(Right::text).toList()))
        .toList();
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
