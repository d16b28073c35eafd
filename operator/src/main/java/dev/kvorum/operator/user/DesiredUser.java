package dev.kvorum.operator.user;

import dev.kvorum.client.admin.AdminBodies.UserRights;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.api.KVUserSpec;
import dev.kvorum.operator.api.Quantities;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The rights and limits that a resource names, as the nodes' admin port takes them.
 *
 * @param body of a request that makes the user or replaces its rights
 */
record DesiredUser(String name, UserRights body, UserInfo.Limits limits) {
  static DesiredUser of(KVUser user) {
    return new DesiredUser(
        user.user(),
        new UserRights(
            user.getSpec().grants().stream().map(DesiredUser::grant).toList(),
            Optional.ofNullable(user.getSpec().admin()).map(DesiredUser::word)),
        Optional.ofNullable(user.getSpec().limits())
            .map(DesiredUser::inNumbers)
            .orElse(UserInfo.Limits.NONE));
  }

  private static UserInfo.Limits inNumbers(KVUserSpec.Limits limits) {
    return new UserInfo.Limits(
        Objects.requireNonNullElse(limits.requestsPerSecond(), 0),
        Quantities.bytes(Objects.requireNonNullElse(limits.bytesPerSecond(), "0")));
  }

  boolean hasLimitsOf(UserInfo current) {
    return limits.equals(current.limits().orElse(UserInfo.Limits.NONE));
  }

  private static UserInfo.Grant grant(KVUserSpec.Grant grant) {
    return new UserInfo.Grant(
        grant.keyspace(),
        Objects.requireNonNullElse(grant.prefix(), ""),
        grant.may().stream().distinct().map(DesiredUser::word).toList());
  }

  /** Whether a user has exactly these rights, in whatever order. */
  boolean isMetBy(UserInfo current) {
    return rights(body.grants()).equals(rights(current.grants()))
        && body.admin().equals(current.admin());
  }

  private static Set<List<String>> rights(List<UserInfo.Grant> grants) {
    Set<List<String>> rights = new HashSet<>();
    for (UserInfo.Grant grant : grants) {
      for (String may : grant.may()) {
        rights.add(List.of(grant.keyspace(), grant.prefix(), may));
      }
    }
    return rights;
  }

  private static String word(Enum<?> right) {
    return right.name().toLowerCase(Locale.ROOT);
  }
}
