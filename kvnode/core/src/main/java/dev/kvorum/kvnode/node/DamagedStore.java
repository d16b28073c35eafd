package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.EngineFileNames;
import dev.kvorum.kvnode.log.DataFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Keeps the files of a store that can't be opened, until all its replicas are rebuilt. They lie
 * beside the store's folder, or inside it if that is a link or a mount point.
 *
 * <p>If the folder has files of others too, the store's files move one by one. A note exists
 * meanwhile, so that no half of a store is opened after a crash.
 */
record DamagedStore(Path folder) {

  /**
   * Returns where the files are now. A store that was set aside before may still have last copies,
   * so it is never replaced.
   */
  Path setAside() throws IOException {
    if (!Files.exists(note())) {
      for (Path place : places()) {
        if (EngineFileNames.STORE.existIn(place)) {
          throw new FileAlreadyExistsException(place.toString());
        }
      }
      if (!EngineFileNames.STORE.areAloneIn(folder) || Files.exists(beside())) {
        Files.createFile(note());
        forceParent();
      }
    }
    move();
    return Directories.isLinkOrMountPoint(folder) ? inside() : beside();
  }

  /** Completes a move that a crash or an error has interrupted. */
  void finish() throws IOException {
    if (Files.exists(note())) {
      move();
    }
  }

  void delete() throws IOException {
    for (Path place : places()) {
      EngineFileNames.STORE.delete(place);
    }
  }

  private void move() throws IOException {
    if (Files.exists(folder) || Files.isSymbolicLink(folder)) {
      var _ = EngineFileNames.STORE.move(folder, beside());
    }
    forceParent();
    if (Files.deleteIfExists(note())) {
      forceParent();
    }
  }

  private void forceParent() throws IOException {
    Directories.force(Objects.requireNonNull(folder.getParent()));
  }

  private List<Path> places() {
    return List.of(beside(), inside());
  }

  private Path beside() {
    return folder.resolveSibling(folder.getFileName() + DataFiles.DAMAGED_SUFFIX);
  }

  private Path inside() {
    return folder.resolve(beside().getFileName());
  }

  private Path note() {
    return folder.resolveSibling(folder.getFileName() + DataFiles.SETTING_ASIDE_SUFFIX);
  }
}
