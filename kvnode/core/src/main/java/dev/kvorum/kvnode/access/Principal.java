package dev.kvorum.kvnode.access;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.engine.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Somebody who makes requests, with the rights that were granted. All else is denied (rule S8). */
public final class Principal {

  /** The holder of the nodes' certificate and key. No user can have this name. */
  public static final Principal NODE = unrestricted("(node)");

  /** A caller without a credential, where access isn't enforced. */
  public static final Principal ANONYMOUS = unrestricted("(anonymous)");

  private record Scope(Grant grant, KeyRange keys) {

    boolean isIn(String keyspace) {
      return grant.keyspace().equals(keyspace) || grant.keyspace().equals(Grant.ANY_KEYSPACE);
    }

    boolean allows(Right right, String keyspace) {
      return grant.may().contains(right) && isIn(keyspace);
    }

    boolean covers(KeyRange range) {
      return keys.contains(range.start())
          && (keys.openEnded()
              || !range.openEnded() && Arrays.compareUnsigned(range.end(), keys.end()) <= 0);
    }
  }

  private final String name;
  private final AdminLevel admin;
  private final List<Scope> scopes;

  Principal(User user) {
    name = user.name();
    admin = user.admin();
    scopes =
        user.grants().stream()
            .map(
                grant ->
                    new Scope(
                        grant, KeyRange.prefix(grant.prefix().getBytes(StandardCharsets.UTF_8))))
            .toList();
  }

  private static Principal unrestricted(String name) {
    var all = new Grant(Grant.ANY_KEYSPACE, "", List.of(Right.values()));
    return new Principal(new User(name, List.of(all), AdminLevel.ALL, List.of()));
  }

  public String name() {
    return name;
  }

  public AdminLevel admin() {
    return admin;
  }

  public List<Grant> grants() {
    return scopes.stream().map(Scope::grant).toList();
  }

  /** Whether it has any right on any key of a keyspace. */
  public boolean mayUse(String keyspace) {
    for (Scope scope : scopes) {
      if (scope.isIn(keyspace)) {
        return true;
      }
    }
    return false;
  }

  public boolean may(Right right, String keyspace, byte[] key) {
    for (Scope scope : scopes) {
      if (scope.allows(right, keyspace) && scope.keys().contains(key)) {
        return true;
      }
    }
    return false;
  }

  /** Whether one grant lets it read every key that the range could have. */
  public boolean mayRead(String keyspace, KeyRange range) {
    for (Scope scope : scopes) {
      if (scope.allows(Right.READ, keyspace) && scope.covers(range)) {
        return true;
      }
    }
    return false;
  }

  /** Whether one grant lets it read and write every key that the range could have. */
  public boolean mayDelete(String keyspace, KeyRange range) {
    return scopes.stream()
        .anyMatch(
            scope ->
                scope.allows(Right.READ, keyspace)
                    && scope.allows(Right.WRITE, keyspace)
                    && scope.covers(range));
  }

  public boolean mayAdminister(AdminLevel needed) {
    return admin.includes(needed);
  }

  /** Its rights on keys as a sentence, which says nothing of what exists. */
  public String rightsOnKeys() {
    return scopes.isEmpty()
        ? "User %s has no rights on keys.".formatted(name)
        : scopes.stream()
            .map(scope -> scope.grant().words())
            .collect(Collectors.joining("; ", "User " + name + " may ", "."));
  }

  public String adminRights() {
    return admin == AdminLevel.NONE
        ? "User %s has no admin rights.".formatted(name)
        : "User %s has the admin level %s.".formatted(name, admin.text());
  }
}
