package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.cli.admin.KeyspaceHistory;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.meta.Keyspace;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * The options that say which keyspaces a restore or a copy creates, and which ones it may replace.
 */
public sealed class RestoreOptions {

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "The keyspace that gets the keys. Default: the name of the original.")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--replace",
      description =
          "Take the name from the keyspace that has it. Locks that are held in it are lost.")
  private boolean replaces;

  @Option(
      names = "--replace-keyspace",
      paramLabel = "NAME=ID",
      description = "As --replace, but only for the keyspace with this id. Needs --cluster.")
  private Map<String, String> replacedIds = new LinkedHashMap<>();

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "Go on only if the cluster that gets the keys has this id.")
  private Optional<UUID> cluster = Optional.empty();

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Default: as many as the original has.")
  private Optional<Integer> shards = Optional.empty();

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description = "rocksdb, lmdb, leveldb or memory. Default: see below.")
  private Optional<String> engine = Optional.empty();

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Replicas of each shard. Default: see below.")
  private Optional<Integer> replicas = Optional.empty();

  /** Those of a restore from a backup. */
  static final class OfBackup extends RestoreOptions {
    @Option(
        names = "--wrong-date",
        description = "Accept a backup that was made under a date in the future.")
    private boolean acceptsFuture;

    @Override
    boolean acceptsFuture() {
      return acceptsFuture;
    }
  }

  boolean acceptsFuture() {
    return false;
  }

  /**
   * @param original the name of the only keyspace
   */
  void checkUsage(String original) {
    checkName(name(original));
    if (replaces && cluster.isPresent()) {
      throw CommandFailedException.usage(
          "--replace doesn't go with --cluster", "Use --replace-keyspace NAME=ID.");
    }
    if (!replacedIds.isEmpty() && cluster.isEmpty()) {
      throw CommandFailedException.usage(
          "--replace-keyspace needs --cluster",
          "Each cluster counts the ids of its keyspaces from 0. 'kv status' shows its id.");
    }
    replacedIds.forEach(
        (keyspace, id) -> {
          if (!id.matches("\\d{1,18}")) {
            throw CommandFailedException.usage(
                "'%s' is no id of keyspace %s".formatted(id, keyspace),
                "'kv keyspaces list' shows the ids.");
          }
        });
  }

  public static void checkName(String name) {
    if (!Keyspace.isName(name)) {
      throw CommandFailedException.usage(
          "'" + name + "' is no name", "A keyspace's name " + Keyspace.NAME_FORM);
    }
  }

  /** A name that the restore doesn't have is a mistake, and must not pass unnoticed. */
  void checkNames(List<String> restored) {
    for (String keyspace : replacedIds.keySet()) {
      if (!restored.contains(keyspace)) {
        throw CommandFailedException.usage(
            "--replace-keyspace names %s, which is not restored".formatted(keyspace),
            "It takes " + String.join(", ", restored) + ".");
      }
    }
  }

  boolean isForOneKeyspace() {
    return name.isPresent() || shards.isPresent();
  }

  boolean isForNewKeyspace() {
    return mayReplace() || Stream.of(shards, engine, replicas).anyMatch(Optional::isPresent);
  }

  /** Whether it replaces a keyspace, whichever has the name or only one with some id. */
  boolean mayReplace() {
    return replaces || !replacedIds.isEmpty();
  }

  boolean replacesAny() {
    return replaces;
  }

  /**
   * @param holder the keyspace that has the name now
   */
  boolean takesSavedReplicas(Optional<KeyspaceInfo> holder) {
    return replicas.isEmpty() && (holder.isEmpty() || replaces);
  }

  Optional<UUID> cluster() {
    return cluster;
  }

  String name(String inBackup) {
    return name.orElse(inBackup);
  }

  /** Without conditions: it takes a free name, or with {@code --replace} that of any keyspace. */
  Restore.Destination plain(CutKeyspace saved, Optional<KeyspaceInfo> holder) {
    return new Restore.Destination(
        name(saved.name()),
        settings(saved, Optional.empty(), KeyspaceHistory.restored(saved, holder)),
        holder.map(KeyspaceInfo::id),
        Optional.empty(),
        acceptsFuture());
  }

  /**
   * @param run of a recorded restore
   */
  Restore.Destination guarded(
      CutKeyspace saved, Optional<KeyspaceInfo> holder, Optional<AdminBodies.Run> run) {
    Optional<String> replaced = Optional.ofNullable(replacedIds.get(name(saved.name())));
    var conditions = new AdminBodies.Conditions(cluster.map(UUID::toString), replaced, run);
    return new Restore.Destination(
        name(saved.name()),
        settings(saved, holder, KeyspaceHistory.restored(saved, holder)),
        replaced,
        Optional.of(conditions),
        acceptsFuture());
  }

  /**
   * @param holder was created for this cluster, so it gives the settings that are fixed or depend
   *     on the nodes
   */
  private KeyspaceSettings settings(
      CutKeyspace saved, Optional<KeyspaceInfo> holder, KeyspaceHistory history) {
    Optional<Integer> fixedShards =
        holder.filter(_ -> saved.isLeaderless()).map(KeyspaceInfo::shardsWanted);
    String newEngine = engine.or(() -> holder.map(KeyspaceInfo::engine)).orElse(saved.engine());
    return new KeyspaceSettings(
        Optional.of(shards.or(() -> fixedShards).orElse(saved.shardsWanted())),
        Optional.of(DurationText.of(Duration.ofMillis(saved.defaultTtlMillis()))),
        Optional.of(DurationText.of(history.length())),
        history.keepsSetting(newEngine),
        Optional.of(saved.quotaBytes()),
        Optional.of(saved.mode()).filter(_ -> saved.isLeaderless()),
        Optional.of(newEngine),
        Optional.of(
            replicas
                .or(() -> holder.map(KeyspaceInfo::replicationFactor))
                .orElse(saved.replicationFactor())));
  }
}
