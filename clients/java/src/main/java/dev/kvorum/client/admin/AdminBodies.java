package dev.kvorum.client.admin;

import java.util.List;
import java.util.Optional;

/** The bodies of admin requests. Nodes refuse members that these records don't have. */
public final class AdminBodies {
  private AdminBodies() {}

  /** Nodes are named by id or ordinal. */
  public record Move(String from, String to) {}

  public record OnNode(String node) {}

  /** Those that are left out stay as they are, or get their defaults. */
  public record KeyspaceSettings(
      Optional<Integer> shards,
      Optional<String> defaultTtl,
      Optional<String> history,
      Optional<String> historyKeeps,
      Optional<Long> quotaBytes,
      Optional<String> mode,
      Optional<String> engine,
      Optional<Integer> replicationFactor,
      Optional<Boolean> logWrites,
      Optional<Boolean> readOnly) {
    /** Those that a backup has. */
    public KeyspaceSettings(
        Optional<Integer> shards,
        Optional<String> defaultTtl,
        Optional<String> history,
        Optional<String> historyKeeps,
        Optional<Long> quotaBytes,
        Optional<String> mode,
        Optional<String> engine,
        Optional<Integer> replicationFactor) {
      this(
          shards,
          defaultTtl,
          history,
          historyKeeps,
          quotaBytes,
          mode,
          engine,
          replicationFactor,
          Optional.empty(),
          Optional.empty());
    }

    public static KeyspaceSettings ofSize(Optional<Integer> shards, Optional<Integer> replicas) {
      Optional<String> none = Optional.empty();
      return new KeyspaceSettings(shards, none, none, none, Optional.empty(), none, none, replicas);
    }
  }

  /**
   * @param shards the ids of all lost shards of a keyspace
   * @param giveUp the ids of nodes that may still come back
   */
  public record LostShards(List<String> shards, List<String> giveUp) {}

  public record UserRights(List<UserInfo.Grant> grants, Optional<String> admin) {}

  /**
   * @param token one that a cluster has made before, in place of a random one
   */
  public record NewToken(String note, Optional<Long> expiresInSeconds, Optional<String> token) {
    /** Omits the secret, so that it can't reach a log. */
    @Override
    public String toString() {
      return "a new token";
    }
  }

  /**
   * @param keyspaces none for all
   * @param incremental whether it is for an increment, which has no leaderless keyspaces
   * @param standby whether it is for a round of a standby, which has one keyspace
   */
  public record CutScope(
      List<String> keyspaces,
      Optional<Boolean> leaderless,
      Optional<Boolean> incremental,
      Optional<Boolean> standby) {}

  /**
   * @param live whether the rows come from a cut that a running cluster has just made
   */
  public record RestoreTarget(
      String name,
      boolean replace,
      long atMillis,
      long highestVersion,
      KeyspaceSettings settings,
      Optional<Conditions> conditions,
      Optional<Boolean> live) {}

  /**
   * @param replaces the id of a keyspace
   */
  public record Conditions(
      Optional<String> cluster, Optional<String> replaces, Optional<Run> run) {}

  /** One run of a recorded restore. */
  public record Run(String name, String backup, String id) {}

  public record RestoreTargets(List<RestoreTarget> keyspaces) {}

  public record RunStart(
      Run run, Optional<String> cluster, long atMillis, List<RowCount> keyspaces) {}

  public record RowCount(String name, long rows) {}

  /**
   * @param keyspace its id
   */
  public record RunProgress(Run run, String keyspace, long rowsLoaded) {}

  public record RunFailure(Run run, String failure) {}
}
