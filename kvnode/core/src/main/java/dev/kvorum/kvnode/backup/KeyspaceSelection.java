package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The keyspaces that a cut has, and those that it names as left out. */
public record KeyspaceSelection(List<Keyspace> taken, List<Cut.LeftOut> leftOut) {

  /** The keyspaces that the caller can read. */
  public enum Modes {
    RAFT,

    /** Those whose history keeps renewals. */
    INCREMENTAL,

    ALL
  }

  /** All keyspaces that a cut can have. */
  public static KeyspaceSelection all(ClusterState state, Modes modes) {
    List<Keyspace> taken = new ArrayList<>();
    List<Cut.LeftOut> leftOut = new ArrayList<>();
    for (Keyspace keyspace : state.keyspaces()) {
      if (keyspace.hasPlainName()) {
        reasonToLeaveOut(keyspace, state, modes)
            .ifPresentOrElse(
                reason -> leftOut.add(new Cut.LeftOut(keyspace.name(), reason)),
                () -> taken.add(keyspace));
      }
    }
    return new KeyspaceSelection(taken, leftOut);
  }

  Map<String, String> idsByName() {
    Map<String, String> ids = new TreeMap<>();
    taken.forEach(keyspace -> ids.put(keyspace.name(), Long.toString(keyspace.id())));
    return ids;
  }

  /** A drop may wait for ever for a shard without a majority, and must not block backups. */
  private static Optional<String> reasonToLeaveOut(
      Keyspace keyspace, ClusterState state, Modes modes) {

    if (keyspace.isLeaderless() && modes != Modes.ALL) {
      return Optional.of("leaderless");
    }
    if (keyspace.isRetired()) {
      return Optional.of("retired");
    }
    if (keyspace.settings().closed() && state.successor(keyspace.name()).isEmpty()) {
      return Optional.of("dropped");
    }
    if (state.hasNeverServed(keyspace.name())) {
      return Optional.of("new");
    }
    return lacksRenewals(keyspace, modes) ? Optional.of("no-renewals") : Optional.empty();
  }

  private static boolean lacksRenewals(Keyspace keyspace, Modes modes) {
    return modes == Modes.INCREMENTAL && !keyspace.settings().keeps(HistoryKeeps.RENEWALS);
  }

  /**
   * @param names or ids. A keyspace that is being restored is found only by its id, for its sum
   * @throws CutRefusedException if a cut can't have one of them
   */
  static KeyspaceSelection named(ClusterState state, List<String> names, Modes modes) {
    return new KeyspaceSelection(
        names.stream().map(name -> named(state, name, modes)).distinct().toList(), List.of());
  }

  private static Keyspace named(ClusterState state, String name, Modes modes) {
    Keyspace keyspace =
        state
            .keyspaceByNameOrId(name)
            .filter(found -> !found.isDropped())
            .orElseThrow(
                () ->
                    new CutRefusedException(
                        CutRefusedException.Reason.NO_SUCH_KEYSPACE,
                        KeyspaceValidation.unknown(state, name).why()));
    if (keyspace.isLeaderless() && modes == Modes.INCREMENTAL) {
      throw new CutRefusedException(
          CutRefusedException.Reason.LEADERLESS,
          "keyspace %s is leaderless, and has no increments: make a full backup of it"
              .formatted(name));
    }
    if (lacksRenewals(keyspace, modes)) {
      throw new CutRefusedException(
          CutRefusedException.Reason.NO_RENEWALS,
          "increments need a history with renewals: 'kv keyspaces set %s --history 1h --history-keeps renewals' turns it on"
              .formatted(name));
    }
    if (keyspace.isLeaderless() && modes == Modes.RAFT) {
      throw new CutRefusedException(
          CutRefusedException.Reason.LEADERLESS,
          "keyspace %s is leaderless: a cut has it only if its request says \"leaderless\": true"
              .formatted(name));
    }

    if (keyspace.isRetired()) {
      throw new CutRefusedException(
          CutRefusedException.Reason.NO_SUCH_KEYSPACE,
          "keyspace %s is retired, so that a standby can serve in its place".formatted(name));
    }
    boolean isById = !keyspace.name().equals(name);
    if (state.isFounding(keyspace.name()) || keyspace.settings().loading() && !isById) {
      throw new CutRefusedException(
          CutRefusedException.Reason.UNAVAILABLE,
          "keyspace %s is being made or restored".formatted(name));
    }
    return keyspace;
  }
}
