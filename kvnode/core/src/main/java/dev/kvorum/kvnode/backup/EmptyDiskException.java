package dev.kvorum.kvnode.backup;

import java.io.IOException;

/**
 * A disk has nothing to salvage, because it has no files or its node has never joined a cluster.
 */
public final class EmptyDiskException extends IOException {

  public EmptyDiskException() {
    this("its node has never belonged to a cluster");
  }

  public EmptyDiskException(String reason) {
    super(reason);
  }
}
