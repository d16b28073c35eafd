package dev.kvorum.kvnode.shard.replica.background;

import dev.kvorum.kvnode.engine.ByteProgress;

/** How far a node has come with copying the data of a shard. */
public record CopyProgress(Kind kind, long shard, ByteProgress bytes) {

  /** A step of a snapshot as a part of the whole. */
  public CopyProgress asRebuild() {
    long received = kind == Kind.INSTALLATION ? bytes.totalBytes() : 0;
    return new CopyProgress(
        Kind.REBUILD,
        shard,
        new ByteProgress((received + bytes.doneBytes()) / 2, bytes.totalBytes()));
  }

  /** Why data is copied. */
  public enum Kind {
    /** A replica receives a snapshot. */
    SNAPSHOT,
    /** A replica writes a received snapshot into its engine. */
    INSTALLATION,
    /**
     * Both of these steps as one, in which each is half of the work; or the first sweep of a
     * leaderless replica.
     */
    REBUILD,
    /** A replica takes over keys after a split or a merge, or removes those that it gave away. */
    RESHARDING,
    /** A client reads a cut. */
    BACKUP,
    /** A client loads rows into the keyspace of this shard. */
    RESTORE,
    /** A client has the sum of the loaded rows computed. */
    RESTORE_CHECK;

    public boolean isOfSnapshot() {
      return this == SNAPSHOT || this == INSTALLATION;
    }
  }
}
