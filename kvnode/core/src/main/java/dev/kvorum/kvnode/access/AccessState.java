package dev.kvorum.kvnode.access;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All users of a cluster.
 *
 * @param revision counts the changes
 * @param users by name
 */
public record AccessState(long revision, List<User> users) {

  public static final AccessState EMPTY = new AccessState(0, List.of());
  public static final int USERS_MAX = 256;

  /** As JSON. Every node holds all of it, and it is part of each copy of the cluster's map. */
  public static final int BYTES_MAX = 256 << 10;

  public AccessState {
    users = List.copyOf(users);
  }

  public Optional<User> user(String name) {
    return users.stream().filter(user -> user.name().equals(name)).findFirst();
  }

  public Optional<User> ownerOf(String tokenId) {
    return users.stream()
        .filter(user -> user.tokens().stream().anyMatch(token -> token.id().equals(tokenId)))
        .findFirst();
  }

  /** With a user in the place of one of that name. */
  public AccessState with(User user) {
    return changedTo(Stream.concat(others(user.name()), Stream.of(user)));
  }

  public AccessState without(String name) {
    return changedTo(others(name));
  }

  private Stream<User> others(String name) {
    return users.stream().filter(user -> !user.name().equals(name));
  }

  private AccessState changedTo(Stream<User> all) {
    List<User> changed = all.sorted(Comparator.comparing(User::name)).toList();
    return changed.equals(users) ? this : new AccessState(revision + 1, changed);
  }
}
