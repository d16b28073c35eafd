package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import dev.kvorum.kvnode.meta.standby.Standby;
import java.util.Optional;

/** Checks a request about a standby, before it is proposed and when meta applies it. */
public final class StandbyValidation {
  private StandbyValidation() {}

  /** A name has one first copy at a time. */
  public static Optional<RequestRefusal> begin(ClusterState state, String name) {
    return state.standbysOf(name).stream()
        .filter(Keyspace::takesRows)
        .findFirst()
        .map(
            other ->
                RequestRefusal.conflict(
                    "another copier has just begun standby %d of that name".formatted(other.id())))
        .or(() -> KeyspaceValidation.otherMode(state, name, KeyspaceMode.RAFT));
  }

  public static Optional<RequestRefusal> askSwitch(
      ClusterState state, long keyspace, long nowMillis) {
    return unknown(state, keyspace)
        .or(
            () -> {
              Standby standby = state.keyspace(keyspace).orElseThrow().standby();
              return standby.phase() == Standby.Phase.FOLLOWING && !standby.lagsTooMuchAt(nowMillis)
                  ? Optional.empty()
                  : refuseAsConflict(
                      "standby %d is not following its source, so a switch can't keep all writes: 'kv standby list' shows why"
                          .formatted(keyspace));
            });
  }

  public static Optional<RequestRefusal> promote(ClusterState state, long keyspace) {
    return unknown(state, keyspace)
        .or(
            () -> {
              Keyspace found = state.keyspace(keyspace).orElseThrow();
              return found.takesRows()
                  ? refuseAsConflict(
                      "standby %d has no complete copy of its source yet".formatted(keyspace))
                  : nameServed(state, found.plainName());
            });
  }

  /** A copier that runs might retire the source for a standby that is gone. */
  public static Optional<RequestRefusal> delete(ClusterState state, long keyspace, long nowMillis) {
    return unknown(state, keyspace)
        .or(
            () ->
                state
                    .keyspace(keyspace)
                    .map(Keyspace::standby)
                    .filter(
                        standby ->
                            standby.switchRequest().isOpen() && !standby.lagsTooMuchAt(nowMillis))
                    .flatMap(
                        _ ->
                            refuseAsConflict(
                                "a switch to standby %d is under way".formatted(keyspace))));
  }

  /** A promotion never closes a keyspace that clients may use (safety rule F6). */
  private static Optional<RequestRefusal> nameServed(ClusterState state, String name) {
    return state
        .keyspace(name)
        .filter(holder -> !holder.settings().closed())
        .or(() -> state.successor(name))
        .map(
            holder ->
                RequestRefusal.conflict(
                    "keyspace %s with id %d has the standby's name: use 'kv standby switch' if it is the source, and otherwise drop it"
                        .formatted(name, holder.id())));
  }

  /** Refuses an id that is no standby's, or no longer. */
  public static Optional<RequestRefusal> unknown(ClusterState state, long keyspace) {
    Optional<Standby> standby = state.keyspace(keyspace).map(Keyspace::standby);
    if (standby.filter(Standby::isPromoted).isPresent()) {
      return refuseAsConflict(
          "standby %d is promoted, and an ordinary keyspace now".formatted(keyspace));
    }
    return standby.filter(Standby::isWaiting).isPresent()
        ? Optional.empty()
        : Optional.of(
            new RequestRefusal(
                RequestRefusal.Kind.UNKNOWN,
                "there is no standby %d: 'kv standby list' shows the ids".formatted(keyspace)));
  }
}
