package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.HashRangeCoverage;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.SalvageEvidence;
import dev.kvorum.kvnode.backup.SalvagedMap;
import dev.kvorum.kvnode.backup.SalvagedReplica;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.meta.shards.HashRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The description of a backup, as {@code manifest.json} has it with these names. Readers ignore
 * members that they don't know.
 *
 * @param source {@link #CUT}, {@link #INCREMENT} or {@link #SALVAGE}
 * @param writtenBy the version of {@code kv}
 * @param atMillis its moment by the wall clock
 * @param pauseMicros for how long writes have waited
 * @param allKeyspaces whether all keyspaces were asked for; false in backups of 0.2.0
 * @param keyspaceIds as in the {@link Cut}; empty before 0.5.0
 * @param disk of a salvage
 */
record Manifest(
    int format,
    String id,
    String source,
    String writtenBy,
    String cluster,
    long atMillis,
    long pauseMicros,
    List<Contents> keyspaces,
    List<Cut.LeftOut> leftOut,
    boolean allKeyspaces,
    Map<String, String> keyspaceIds,
    Disk disk) {

  static final int FORMAT = 1;

  /** Its rows may be deletions, and its keyspaces may need a parent. */
  static final int INCREMENT_FORMAT = 2;

  /**
   * A salvage with leaderless keyspaces. An earlier kv must refuse it: that would take each shard
   * from one disk, and restore deleted keys.
   */
  static final int LEADERLESS_SALVAGE_FORMAT = 3;

  /** All shards of a running cluster at one moment. */
  static final String CUT = "cut";

  /** A cut of which only the changes since an earlier one may be stored. */
  static final String INCREMENT = "increment";

  /** The replicas on the disk of one stopped node. */
  static final String SALVAGE = "salvage";

  static final ObjectMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
          .build();

  /**
   * What a salvage has besides the keyspaces that served.
   *
   * @param setAside the keyspaces that were dropped or not opened yet, named {@code NAME~ID}
   */
  record Disk(SalvagedMap map, List<Contents> setAside) {
    static final Disk NONE = new Disk(SalvagedMap.NONE, List.of());
  }

  /**
   * The rows of one keyspace.
   *
   * @param sum as the nodes have computed it: see {@link RowChecksum}
   * @param replicas of a leaderless keyspace in a salvage, whose rows include deletions
   * @param evidence of a Raft keyspace in a salvage
   */
  record Contents(
      CutKeyspace keyspace,
      long rows,
      String sum,
      List<Part> parts,
      Chain chain,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<SalvagedReplica> replicas,
      SalvageEvidence evidence) {
    Contents(CutKeyspace keyspace, long rows, String sum, List<Part> parts, Chain chain) {
      this(keyspace, rows, sum, parts, chain, List.of(), SalvageEvidence.NONE);
    }

    RowChecksum rowSum() {
      return RowChecksum.parse(rows, sum);
    }

    long highestVersion() {
      return keyspace.shards().stream().mapToLong(CutShard::version).max().orElse(0);
    }

    long bytes() {
      return parts.stream().mapToLong(Part::bytes).sum();
    }

    /** The hashes that none of its shards has. */
    List<HashRange> gaps() {
      var coverage = new HashRangeCoverage();
      keyspace.shards().forEach(shard -> coverage.claim(shard.range()));
      return coverage.gaps();
    }

    boolean follows(Contents parent) {
      return parent.keyspace.id().equals(keyspace.id())
          && parent.chain.length() + 1 == chain.length()
          && parent.chain.rows() + rows == chain.rows();
    }

    private boolean isValid() {
      return sum.matches("[0-9a-f]{64}")
          && keyspace.id().matches("\\d{1,18}")
          && (chain.isWhole() || BackupName.isId(chain.parent()))
          && parts.stream()
              .allMatch(part -> part.name().matches("[a-z][a-z0-9-]*(~\\d+)?/\\d+\\.ndjson\\.gz"))
          && (evidence.copies().isEmpty() || evidence.copies().size() == keyspace.shards().size())
          && Stream.concat(
                  keyspace.shards().stream(), replicas.stream().map(SalvagedReplica::shard))
              .allMatch(
                  shard ->
                      shard.id().matches("\\d{1,18}")
                          && 0 <= shard.from()
                          && shard.from() < shard.to()
                          && shard.to() <= HashRange.END);
    }
  }

  /**
   * What the rows of a keyspace build on.
   *
   * @param parent the id of the point since which they have changed; empty if they are all keys
   * @param length the increments since the last point with all keys, with this one
   * @param rows of these increments
   * @param earlier how many increments the full backup had when this one was made
   */
  record Chain(String parent, int length, long rows, int earlier) {
    static final Chain WHOLE = new Chain("", 0, 0, 0);

    boolean isWhole() {
      return parent.isEmpty();
    }

    /** With the rows of its own increment, which are known once they are written. */
    Chain plus(long written) {
      return isWhole() ? this : new Chain(parent, length, rows + written, earlier);
    }
  }

  /**
   * A file with rows.
   *
   * @param bytes as it is stored, like its digest
   */
  record Part(String name, long bytes, String sha256) {}

  boolean isSalvage() {
    return source.equals(SALVAGE);
  }

  /**
   * Whether this is a backup of all keyspaces, or has the named ones. A salvage never counts.
   *
   * @param names none for all
   */
  boolean covers(List<String> names) {
    return !isSalvage()
        && (allKeyspaces() || !names.isEmpty() && keyspaceNames().containsAll(names));
  }

  boolean isIncrement() {
    return source.equals(INCREMENT);
  }

  boolean isCutOfAllKeyspaces() {
    return source.equals(CUT) && allKeyspaces;
  }

  /** The ids of the points that it follows directly. */
  Stream<String> parents() {
    return keyspaces.stream().map(each -> each.chain().parent()).filter(each -> !each.isEmpty());
  }

  /** The word for it in messages. */
  String kind() {
    return isIncrement() ? INCREMENT : "backup";
  }

  /** The keyspaces of which it has all keys. */
  List<String> wholeKeyspaces() {
    return keyspaceNames().stream().filter(name -> contents(name).chain().isWhole()).toList();
  }

  List<String> keyspaceNames() {
    return keyspaces.stream().map(contents -> contents.keyspace().name()).sorted().toList();
  }

  /** The keyspaces whose keys were read one after the other, from {@link #atMillis} on. */
  List<String> notPointInTime() {
    return keyspaceNames().stream()
        .filter(name -> contents(name).keyspace().isLeaderless())
        .toList();
  }

  /** The keyspaces of which it lacks shards, as a salvaged disk may. */
  List<String> incomplete() {
    return keyspaceNames().stream().filter(name -> !contents(name).gaps().isEmpty()).toList();
  }

  /** With the keyspaces that a salvage has set aside. */
  List<Contents> allContents() {
    return Stream.concat(keyspaces.stream(), disk.setAside().stream()).toList();
  }

  /** Fails with the names that the backup has. */
  Contents contents(String keyspace) {
    return allContents().stream()
        .filter(contents -> contents.keyspace().name().equals(keyspace))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailedException(
                    ExitCode.NOT_FOUND,
                    "backup %s has no keyspace %s".formatted(id, keyspace),
                    "--keyspace takes " + String.join(", ", keyspaceNames()) + "."));
  }

  long rows() {
    return keyspaces.stream().mapToLong(Contents::rows).sum();
  }

  long bytes() {
    return allContents().stream().mapToLong(Contents::bytes).sum();
  }

  byte[] encode() {
    ObjectNode json = JSON.valueToTree(this);
    if (disk.equals(Disk.NONE)) {
      json.remove("disk");
      json.path("keyspaces").forEach(contents -> ((ObjectNode) contents).remove("evidence"));
    }
    json.set("notPointInTime", JSON.valueToTree(notPointInTime()));
    return (json.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Adds the members that a {@link CutKeyspace} lacks in the backup of an earlier release. */
  private static void addDefaults(JsonNode keyspace) {
    addDefault(keyspace, "mode", "raft");
    addDefault(keyspace, "historyKeeps", "keys");
    keyspace.path("shards").forEach(shard -> addDefault(shard, "wallAheadMillis", 0));
  }

  private static void addDefault(JsonNode json, String member, Object value) {
    if (json instanceof ObjectNode object && !object.has(member)) {
      object.set(member, JSON.valueToTree(value));
    }
  }

  static Manifest decode(byte[] bytes, BackupName backup) throws DamagedBackupException {
    try {
      JsonNode json = JSON.readTree(bytes);
      if (json.path("format").asInt() > LEADERLESS_SALVAGE_FORMAT) {
        throw BackupFailures.failed(
            "backup %s has format %s".formatted(backup.id(), json.path("format")),
            "Use kv " + json.path("writtenBy").asText() + " or a later one.");
      }
      addDefault(json, "allKeyspaces", false);
      addDefault(json, "keyspaceIds", Map.of());
      addDefault(json, "disk", Disk.NONE);
      json.path("disk").path("setAside").forEach(each -> addDefault(each, "replicas", List.of()));
      for (JsonNode contents : json.path("keyspaces")) {
        addDefault(contents, "evidence", SalvageEvidence.NONE);
        addDefault(contents, "chain", Chain.WHOLE);
        addDefault(contents, "replicas", List.of());
        addDefaults(contents.path("keyspace"));
      }
      Manifest manifest = json.isObject() ? JSON.treeToValue(json, Manifest.class) : null;
      if (manifest == null || !manifest.allContents().stream().allMatch(Contents::isValid)) {
        throw new DamagedBackupException(backup, "manifest.json is no manifest");
      }
      if (!manifest.cluster.equals(backup.cluster())
          || !manifest.id.equals(backup.id())
          || manifest.isIncrement() != backup.isIncrement()) {
        throw new DamagedBackupException(
            backup, "manifest.json is that of " + manifest.cluster + "/" + manifest.id);
      }
      return manifest;
    } catch (IOException e) {
      throw new DamagedBackupException(backup, "manifest.json is no manifest");
    }
  }
}
