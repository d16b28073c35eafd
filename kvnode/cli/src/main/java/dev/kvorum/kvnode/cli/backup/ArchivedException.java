package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;

/**
 * The store has moved a file to an archive class, such as Amazon's Glacier. That is no damage: the
 * file can be read again after its owner has asked the store for it.
 */
public final class ArchivedException extends IOException {

  private static final long serialVersionUID = 1;

  public ArchivedException(String path) {
    super(BackupName.ofFile(path).map(ArchivedException::describe).orElse(path + " is archived"));
  }

  /** The store needs hours for each request, so this names all that an increment may need. */
  private static String describe(BackupName name) {
    return "%s is archived: have the store restore the objects below %s%s, or name the id of another backup"
        .formatted(
            name.describe(),
            name.full().path(""),
            name.isIncrement() ? " and " + name.incrementsFolder() + "/" : "");
  }
}
