package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.disk.EngineFileNames;
import dev.kvorum.kvnode.engine.disk.OwnFiles;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The names of the files that a node writes in its data directory. A new file needs an entry here,
 * or a node that joins in place of a removed one would take it for its own. The simulation checks
 * that.
 */
public final class DataFiles {

  private static final String ENGINE =
      Arrays.stream(EngineKind.values())
          .map(kind -> kind.name().toLowerCase(Locale.ROOT))
          .collect(Collectors.joining("|", "(", ")"));

  /** Has the last state of the cluster that the node knew. */
  public static final String CLUSTER_MAP = "map.json";

  /** Ends the name of the folder that keeps a store which can't be opened. */
  public static final String DAMAGED_SUFFIX = ".damaged";

  /** Ends the name of the note that exists while a store's files move to that folder. */
  public static final String SETTING_ASIDE_SUFFIX = ".setting-aside";

  private static final String DAMAGED_STORE = ENGINE + Pattern.quote(DAMAGED_SUFFIX);

  /** The suffixes of a {@link MirroredFile}. */
  private static final String MIRRORED = "\\.(json|json\\.next|copy\\.json)";

  static final OwnFiles SEGMENTS = OwnFiles.named("[0-9a-f]{16}\\.seg");
  static final OwnFiles SPARES = OwnFiles.named("spare-[0-9a-f]{16}");
  private static final OwnFiles WAL = SEGMENTS.and(SPARES).and("bounds|damaged");

  public static final OwnFiles SNAPSHOTS =
      OwnFiles.named("r\\d{1,18}-\\d+-\\d+\\.(snap|part|incoming)");

  private static final OwnFiles SHARDS =
      OwnFiles.named(ENGINE + Pattern.quote(SETTING_ASIDE_SUFFIX))
          .andFolders(
              ENGINE, EngineFileNames.STORE.andFolders(DAMAGED_STORE, EngineFileNames.STORE))
          .andFolders(DAMAGED_STORE, EngineFileNames.STORE);

  /** What a node knows and stores. */
  static final OwnFiles STATE =
      OwnFiles.named(
              "(node|bootstrap|map|versions)" + MIRRORED,
              "(relaxed|trusted-cas)(\\.next)?",
              "outdated|removed|given-up|(suspended|forked)-\\d{1,18}")
          .andFolders(Wal.DIRECTORY, WAL)
          .andFolders("snapshots", SNAPSHOTS)
          .andFolders("shards", SHARDS);

  /** The state, and the files that belong to the disk rather than to one node on it. */
  public static final OwnFiles NODE = STATE.and("lock|reserve|repairs" + MIRRORED);

  /** The folder of a warm-up, which has a whole cluster. */
  public static final OwnFiles WARM_UP =
      OwnFiles.named("cluster\\.json").andFolders("node\\d", NODE);

  /** What a new node must not find. It takes over the lock and the history of repairs. */
  static final OwnFiles SET_ASIDE =
      STATE.and(DiskSpaceMonitor.RESERVE).andFolders("warm-up", WARM_UP);

  private DataFiles() {}
}
