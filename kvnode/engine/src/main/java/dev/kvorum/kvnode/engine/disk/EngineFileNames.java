package dev.kvorum.kvnode.engine.disk;

import java.util.regex.Pattern;

/** The names of the files that the engines and their libraries write. */
public final class EngineFileNames {

  private static final String UUID = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";
  private static final String REPLICA_NAME = "r\\d{1,18}(\\.\\d{1,18})?";

  /** LevelDB's names, which RocksDB has inherited and extended, and those of LMDB. */
  private static final String LIBRARY_FILE =
      "(CURRENT|IDENTITY|LOCK|LOG(\\.old(\\.\\d+)?)?|(MANIFEST|OPTIONS)-\\d+(\\.dbtmp)?"
          + "|\\d{6,}\\.(log|ldb|sst|dbtmp))(\\.trash)*|(data|lock)\\.mdb|open(-again)?";

  /** Ends the name of the mark of a replica's folder that is being created, or was dropped. */
  public static final String VOID_SUFFIX = ".void";

  public static final String VOID_MARK = REPLICA_NAME + Pattern.quote(VOID_SUFFIX);

  /** Begins the name of the folder into which LMDB's native code is unpacked for a moment. */
  public static final String UNPACKED_PREFIX = "kvorum-lmdb-";

  /** A table that RocksDB is to ingest. */
  public static final String RESTORED_TABLE = REPLICA_NAME + "-\\d+\\.restore";

  /** See {@link KeptFiles}. */
  static final String KEPT = "kept-(%s-)?(%s)(\\.%s)?".formatted(REPLICA_NAME, LIBRARY_FILE, UUID);

  /** See {@link Trash}. */
  static final String TRASH = UUID + "\\.trash";

  /** The folder of one replica in LMDB or LevelDB. */
  public static final OwnFiles REPLICA =
      OwnFiles.named(LIBRARY_FILE)
          .andFolders(UNPACKED_PREFIX + "\\d+", OwnFiles.named(".*(lmdb|jffi).*"));

  /** The folder with all replicas of one engine. */
  public static final OwnFiles STORE =
      OwnFiles.named(LIBRARY_FILE, VOID_MARK, RESTORED_TABLE, KEPT)
          .andFolders(REPLICA_NAME + "|" + TRASH, REPLICA);

  private EngineFileNames() {}
}
