package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.access.User;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A change of users or tokens. It builds on one revision of them, so that a command that comes late
 * can't bring back a right or a token that was taken away since.
 */
public sealed interface UserCommand extends MetaCommand.StateChange {

  long revision();

  /** Why it can't be applied to these users, whatever their revision. */
  Optional<RequestRefusal> refusal(AccessState access);

  /** The users afterwards, if there is no refusal. */
  AccessState change(AccessState access);

  /** Whether the change has happened between two states. */
  boolean hasEffect(AccessState before, AccessState now);

  @Override
  default ClusterState applyUnversioned(ClusterState before) {
    AccessState access = before.access();
    return access.revision() == revision() && refusal(access).isEmpty()
        ? before.with(change(access))
        : before;
  }

  /** Makes a user, or replaces its rights; its tokens and limits stay. */
  record PutUser(long revision, String name, List<Grant> grants, AdminLevel admin)
      implements UserCommand {

    public PutUser {
      grants = List.copyOf(grants);
    }

    @Override
    public Optional<RequestRefusal> refusal(AccessState access) {
      AccessState after = change(access);
      return after.users().size() > AccessState.USERS_MAX
          ? refuseAsConflict("the cluster has %d users already".formatted(AccessState.USERS_MAX))
          : tooLarge(after);
    }

    @Override
    public AccessState change(AccessState access) {
      return access.with(
          access
              .user(name)
              .map(known -> new User(name, grants, admin, known.tokens(), known.limits()))
              .orElseGet(() -> new User(name, grants, admin, List.of())));
    }

    @Override
    public boolean hasEffect(AccessState before, AccessState now) {
      return change(now).equals(now);
    }
  }

  record SetLimits(long revision, String name, RateLimits limits) implements UserCommand {
    @Override
    public Optional<RequestRefusal> refusal(AccessState access) {
      return access.user(name).isPresent()
          ? tooLarge(change(access))
          : Optional.of(unknownUser(name));
    }

    @Override
    public AccessState change(AccessState access) {
      return access.with(access.user(name).orElseThrow().with(limits));
    }

    @Override
    public boolean hasEffect(AccessState before, AccessState now) {
      return now.user(name).filter(user -> user.limits().equals(limits)).isPresent();
    }
  }

  /** Removes a user with its tokens. */
  record RemoveUser(long revision, String name) implements UserCommand {

    @Override
    public Optional<RequestRefusal> refusal(AccessState access) {
      return access.user(name).isPresent() ? Optional.empty() : Optional.of(unknownUser(name));
    }

    @Override
    public AccessState change(AccessState access) {
      return access.without(name);
    }

    @Override
    public boolean hasEffect(AccessState before, AccessState now) {
      return before.user(name).isPresent() && now.user(name).isEmpty();
    }
  }

  /** Gives a user a token, and removes its expired ones. */
  record AddToken(long revision, String user, StoredToken token) implements UserCommand {

    @Override
    public Optional<RequestRefusal> refusal(AccessState access) {
      if (access.user(user).isEmpty()) {
        return Optional.of(unknownUser(user));
      }
      if (access.ownerOf(token.id()).isPresent()) {
        return refuseAsConflict("a token with this id exists already: ask for a new one");
      }
      AccessState after = change(access);
      return after.user(user).orElseThrow().tokens().size() > User.TOKENS_MAX
          ? refuseAsConflict(
              "user %s has %d tokens: revoke one first".formatted(user, User.TOKENS_MAX))
          : tooLarge(after);
    }

    @Override
    public AccessState change(AccessState access) {
      User owner = access.user(user).orElseThrow();
      Stream<StoredToken> valid =
          owner.tokens().stream().filter(other -> !other.isExpiredAt(token.createdAtMillis()));
      return access.with(owner.withTokens(Stream.concat(valid, Stream.of(token)).toList()));
    }

    @Override
    public boolean hasEffect(AccessState before, AccessState now) {
      return now.user(user).filter(owner -> owner.tokens().contains(token)).isPresent();
    }
  }

  record RevokeToken(long revision, String id) implements UserCommand {

    @Override
    public Optional<RequestRefusal> refusal(AccessState access) {
      return access.ownerOf(id).isPresent()
          ? Optional.empty()
          : Optional.of(
              new RequestRefusal(
                  RequestRefusal.Kind.UNKNOWN,
                  "no user has a token %s: 'kv users list' shows the ids".formatted(id)));
    }

    @Override
    public AccessState change(AccessState access) {
      User owner = access.ownerOf(id).orElseThrow();
      return access.with(
          owner.withTokens(
              owner.tokens().stream().filter(token -> !token.id().equals(id)).toList()));
    }

    @Override
    public boolean hasEffect(AccessState before, AccessState now) {
      return before.ownerOf(id).isPresent() && now.ownerOf(id).isEmpty();
    }
  }

  static RequestRefusal unknownUser(String name) {
    return new RequestRefusal(
        RequestRefusal.Kind.UNKNOWN,
        "there is no user %s: 'kv users list' shows those that exist".formatted(name));
  }

  private static Optional<RequestRefusal> tooLarge(AccessState after) {
    return MetaJson.encode(after.users()).length > AccessState.BYTES_MAX
        ? refuseAsConflict(
            "all users with their grants and tokens may take %d KiB: remove some first"
                .formatted(AccessState.BYTES_MAX >> 10))
        : Optional.empty();
  }
}
