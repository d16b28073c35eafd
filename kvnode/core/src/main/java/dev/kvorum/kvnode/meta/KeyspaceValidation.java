package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import dev.kvorum.kvnode.meta.RequestRefusal.Kind;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks an operator's request about a keyspace before it is proposed. */
public final class KeyspaceValidation {
  private static final String CLOSING = "it is being closed: try again in a moment";

  private KeyspaceValidation() {}

  /**
   * Whether the cluster has the room and the nodes for another keyspace, with the reserve for
   * restores.
   *
   * @param usableNodes that can take replicas now
   */
  public static Optional<RequestRefusal> create(
      ClusterState state, String name, int shards, int replicationFactor, int usableNodes) {
    return odd(replicationFactor)
        .or(() -> shards(shards))
        .or(() -> KeyspaceLimits.restore(state, name, shards))
        .or(() -> nodes(replicationFactor, usableNodes));
  }

  /** Keeps a keyspace that is not restored out of the reserve for restores. */
  public static Optional<RequestRefusal> withoutReserve(
      ClusterState state, String name, int shards) {
    return shards(shards).or(() -> KeyspaceLimits.create(state, name, shards));
  }

  /** Replicas of meta also check this when they apply the command, so all versions must agree. */
  public static Optional<RequestRefusal> replicationFactor(
      ClusterState state, long keyspace, int replicas) {
    return odd(replicas)
        .or(() -> change(state, keyspace))
        .or(() -> fixedReplicas(state, state.keyspace(keyspace).orElseThrow()));
  }

  private static Optional<RequestRefusal> fixedReplicas(ClusterState state, Keyspace keyspace) {
    if (keyspace.isLeaderless()) {
      return refuseAsConflict(
          "the replication factor of a leaderless keyspace can't change: 'kv keyspaces copy' makes a copy with another one");
    }
    return state.isFounding(keyspace.name())
        ? refuseAsConflict("it is being made: try again in a moment")
        : Optional.empty();
  }

  private static Optional<RequestRefusal> odd(int replicationFactor) {
    return replicationFactor < 1 || replicationFactor % 2 == 0
        ? invalid(
            "replicationFactor must be odd, and not %d: an even one tolerates no more failures than one less"
                .formatted(replicationFactor))
        : Optional.empty();
  }

  /**
   * @param usableNodes that can take replicas now
   */
  public static Optional<RequestRefusal> nodes(int replicationFactor, int usableNodes) {
    return usableNodes < replicationFactor
        ? refuseAsConflict(
            "%d replicas need as many nodes, and %d can take replicas now: start more nodes, or ask for fewer replicas"
                .formatted(replicationFactor, usableNodes))
        : Optional.empty();
  }

  static Optional<RequestRefusal> shards(int shards) {
    return shards < 1 || shards > ClusterState.SHARDS_MAX
        ? invalid("shards must be 1 to %d, not %d".formatted(ClusterState.SHARDS_MAX, shards))
        : Optional.empty();
  }

  /** Refuses shards for which nodes lack disk space or heap. */
  public static RequestRefusal noRoom(ClusterState state, String lack) {
    return RequestRefusal.conflict(
        "%s: ask for fewer shards, add nodes or enlarge them, or %s"
            .formatted(lack, deletionAdvice(state)));
  }

  /** How to make room. It names the dropped keyspace that would be deleted next anyway. */
  static String deletionAdvice(ClusterState state) {
    return state.keyspaces().stream()
        .filter(KeyspaceLimits::isKept)
        .min(Comparator.comparingLong(Keyspace::hoursLeft))
        .map(
            next ->
                "delete a dropped keyspace for good, such as %s by 'kv keyspaces drop %d --keep 0h'"
                    .formatted(next.name(), next.id()))
        .orElse("drop a keyspace for good, with --keep 0h");
  }

  public static Optional<RequestRefusal> nameTaken(ClusterState state, String name) {
    return state.isFree(name)
        ? Optional.empty()
        : reserved(state, name)
            .or(() -> refuseAsConflict("there is a keyspace %s already".formatted(name)));
  }

  /** Refuses a name that another cluster is to serve (safety rule F6). */
  public static Optional<RequestRefusal> reserved(ClusterState state, String name) {
    return state.standbysOf(name).stream()
        .findFirst()
        .filter(_ -> state.isServedElsewhere(name))
        .map(
            standby ->
                RequestRefusal.conflict(
                    "standby %d is to get the name %s: promote or delete it, or choose another name"
                        .formatted(standby.id(), name)))
        .or(
            () ->
                state
                    .keyspace(name)
                    .filter(Keyspace::isRetired)
                    .flatMap(
                        _ ->
                            refuseAsConflict(
                                "keyspace %s is retired, and another cluster may serve it: choose another name, or open it by 'kv keyspaces undrop --force'"
                                    .formatted(name))));
  }

  /** Safety rule F5. */
  private static Optional<RequestRefusal> isStandby(Keyspace keyspace) {
    return keyspace.standby().isWaiting()
        ? refuseAsConflict("it is a standby, which only 'kv standby' promotes or deletes")
        : Optional.empty();
  }

  /** Settings can be changed while a keyspace is open. */
  public static Optional<RequestRefusal> change(ClusterState state, long keyspace) {
    return unknown(state, keyspace).or(() -> notOpen(state.keyspace(keyspace).orElseThrow()));
  }

  /**
   * A copy that replaces a read-only keyspace would lose each write until then. Replicas of meta
   * also check this when they apply the command.
   */
  public static Optional<RequestRefusal> readOnly(
      ClusterState state, long keyspace, boolean readOnly) {
    return change(state, keyspace)
        .or(
            () ->
                state
                    .keyspace(keyspace)
                    .filter(found -> found.wantsReadOnly() && !readOnly)
                    .flatMap(found -> replacingCopy(state, found.name())));
  }

  private static Optional<RequestRefusal> replacingCopy(ClusterState state, String name) {
    return state.keyspaces().stream()
        .filter(each -> each.isUnfinishedCopy() && each.plainName().equals(name))
        .findFirst()
        .flatMap(
            copy ->
                refuseAsConflict(
                    "a copy is to replace it, and would lack the writes: wait for that copy, or end it by 'kv keyspaces drop %d'"
                        .formatted(copy.id())));
  }

  private static Optional<RequestRefusal> notOpen(Keyspace keyspace) {
    if (keyspace.settings().loading()) {
      return isStandby(keyspace)
          .or(
              () ->
                  refuseAsConflict(
                      "it is being restored from a backup: wait until that has ended"));
    }
    if (keyspace.isRetired()) {
      return refuseAsConflict("it is retired, so that a standby can serve in its place");
    }
    return keyspace.settings().closed()
        ? refuseAsConflict(keyspace.isDropped() ? "it is dropped: undrop it first" : CLOSING)
        : Optional.empty();
  }

  /** Replicas of meta also check this when they apply the command, so all versions must agree. */
  public static Optional<RequestRefusal> drop(ClusterState state, long keyspace) {
    Optional<Keyspace> found = state.keyspace(keyspace);
    if (found.isEmpty()) {
      return unknown(state, keyspace);
    }
    if (found.get().name().equals(ClusterState.DEFAULT_KEYSPACE)) {
      return refuseAsConflict("the keyspace that a cluster is formed with can't be dropped");
    }
    boolean mayReopen =
        state
            .successor(found.get().name())
            .flatMap(next -> state.restores().guard(next.id()))
            .isPresent();
    return found.get().awaitsName() || mayReopen
        ? awaited(found.get().plainName())
        : isStandby(found.get());
  }

  /** A restore writes to no keyspace but its own, and deletes no other (safety rule B6). */
  public static Optional<RequestRefusal> restoring(ClusterState state, long keyspace) {
    return state
        .keyspace(keyspace)
        .filter(found -> !found.takesRows())
        .flatMap(
            found -> refuseAsConflict("keyspace %s is not being restored".formatted(found.name())));
  }

  /** Whether a restored or dropped keyspace may take its name from the one that has it. */
  public static Optional<RequestRefusal> replace(ClusterState state, long keyspace) {
    Optional<Keyspace> found = state.keyspace(keyspace);
    if (found.isEmpty()) {
      return unknown(state, keyspace);
    }
    String name = found.get().plainName();
    if (found.get().hasPlainName()) {
      return refuseAsConflict(
          found.get().settings().closed() ? CLOSING : "it has its name already");
    }
    return isStandby(found.get())
        .or(() -> reserved(state, name))
        .or(
            () ->
                state.restores().guard(keyspace).flatMap(guard -> guard.refusalToSwap(state, name)))
        .or(() -> notServingYet(state, found.get()))
        .or(() -> otherMode(state, name, found.get().mode()))
        .or(() -> state.successor(name).flatMap(_ -> awaited(name)))
        .or(() -> KeyspaceLimits.undrop(state, found.get()));
  }

  private static Optional<RequestRefusal> notServingYet(ClusterState state, Keyspace successor) {
    return state.isFounding(successor.name()) || state.hasNeverServed(successor.plainName())
        ? refuseAsConflict(
            "a keyspace %s is being made or restored: wait for that, or drop it"
                .formatted(successor.plainName()))
        : Optional.empty();
  }

  /**
   * Refuses to replace a keyspace by one of another mode: a request that waits for the swap has
   * chosen its way by the mode.
   */
  public static Optional<RequestRefusal> otherMode(
      ClusterState state, String name, KeyspaceMode mode) {
    return state
        .keyspace(name)
        .filter(holder -> holder.mode() != mode)
        .flatMap(
            _ ->
                refuseAsConflict(
                    "a keyspace is replaced only by one of the same mode: drop %s first"
                        .formatted(name)));
  }

  private static Optional<RequestRefusal> awaited(String name) {
    return refuseAsConflict("keyspace %s is being replaced: try again in a moment".formatted(name));
  }

  public static Optional<RequestRefusal> undrop(ClusterState state, long keyspace) {
    if (state.keyspace(keyspace).filter(found -> isStillClosing(state, found)).isPresent()) {
      return Optional.empty();
    }
    return unknown(state, keyspace)
        .or(
            () ->
                state
                    .keyspace(keyspace)
                    .filter(found -> !found.isDropped())
                    .flatMap(
                        found ->
                            refuseAsConflict(
                                found.settings().closed() ? CLOSING : "it isn't dropped")))
        .or(() -> nameTaken(state, state.keyspace(keyspace).orElseThrow().plainName()))
        .or(() -> KeyspaceLimits.undrop(state, state.keyspace(keyspace).orElseThrow()));
  }

  private static boolean isStillClosing(ClusterState state, Keyspace keyspace) {
    return state.successor(keyspace.name()).isPresent()
        || state.level() >= ReplayLevels.UNDROPS_WHILE_CLOSING
            && keyspace.settings().closed()
            && keyspace.hasPlainName();
  }

  private static Optional<RequestRefusal> unknown(ClusterState state, long keyspace) {
    return state.keyspace(keyspace).isPresent()
        ? Optional.empty()
        : Optional.of(unknown(state, Long.toString(keyspace)));
  }

  /**
   * @param keyspace a name or an id that no keyspace has: the data of a dropped one may be deleted
   */
  public static RequestRefusal unknown(ClusterState state, String keyspace) {
    return new RequestRefusal(
        Kind.UNKNOWN,
        "there is no keyspace %s; there is %s"
            .formatted(
                keyspace,
                state.keyspaces().stream().map(Keyspace::name).collect(Collectors.joining(", "))));
  }

  private static Optional<RequestRefusal> invalid(String why) {
    return Optional.of(new RequestRefusal(Kind.INVALID, why));
  }
}
