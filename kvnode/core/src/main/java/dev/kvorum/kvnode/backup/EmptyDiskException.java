package dev.kvorum.kvnode.backup;

import java.io.IOException;

/** A disk has nothing to salvage, because its node has never joined a cluster. */
public final class EmptyDiskException extends IOException {

  public EmptyDiskException() {
    super("its node has never belonged to a cluster");
  }
}
