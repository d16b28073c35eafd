package dev.kvorum.operator.user;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.UserInfo;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.api.KVUserSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/**
 * The rights that a resource names, as the nodes' admin port takes them.
 *
 * @param body of a request that makes the user or replaces its rights
 */
record DesiredUser(String name, ObjectNode body) {

  static DesiredUser of(KVUser user) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ArrayNode grants = body.putArray("grants");
    for (KVUserSpec.Grant grant : user.getSpec().grants()) {
      ArrayNode may =
          grants
              .addObject()
              .put("keyspace", grant.keyspace())
              .put("prefix", Objects.requireNonNullElse(grant.prefix(), ""))
              .putArray("may");
      grant.may().stream().distinct().forEach(right -> may.add(word(right)));
    }
    if (user.getSpec().admin() != null) {
      body.put("admin", word(user.getSpec().admin()));
    }
    return new DesiredUser(user.user(), body);
  }

  String path() {
    return "/admin/users/" + name;
  }

  /** Whether a user has exactly these rights, in whatever order. */
  boolean isMetBy(UserInfo current) {
    UserInfo wanted = AdminJson.read(body, UserInfo.class);
    return rights(wanted).equals(rights(current)) && wanted.admin().equals(current.admin());
  }

  private static Set<List<String>> rights(UserInfo user) {
    Set<List<String>> rights = new HashSet<>();
    for (UserInfo.Grant grant : user.grants()) {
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
