package dev.kvorum.kvnode.engine.leveldb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.iq80.leveldb.env.File;

/** A path for the library whose rename is durable when it returns. */
record SyncedPath(File plain, SyncedFiles.Hooks hooks) implements File {

  static File plain(File file) {
    return ((SyncedPath) file).plain();
  }

  @Override
  public File child(String name) {
    return new SyncedPath(plain.child(name), hooks);
  }

  @Override
  public boolean mkdirs() {
    return plain.mkdirs();
  }

  @Override
  public String getName() {
    return plain.getName();
  }

  @Override
  public File getParentFile() {
    return new SyncedPath(plain.getParentFile(), hooks);
  }

  @Override
  public String getPath() {
    return plain.getPath();
  }

  @Override
  public boolean canRead() {
    return plain.canRead();
  }

  @Override
  public boolean exists() {
    return plain.exists();
  }

  @Override
  public boolean isDirectory() {
    return plain.isDirectory();
  }

  @Override
  public boolean isFile() {
    return plain.isFile();
  }

  @Override
  public long length() {
    return plain.length();
  }

  @Override
  public boolean delete() {
    boolean deleted = hooks.mayDelete() && plain.delete();
    hooks.changed(this);
    return deleted;
  }

  @Override
  public List<File> listFiles() {
    return plain.listFiles().stream().<File>map(file -> new SyncedPath(file, hooks)).toList();
  }

  @Override
  public boolean renameTo(File other) {
    boolean renamed = plain.renameTo(plain(other));
    hooks.changed(this);
    hooks.changed(other);
    try {
      SyncedFiles.forceDirectoryOf(Path.of(other.getPath()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return renamed;
  }

  @Override
  public boolean deleteRecursively() {
    return plain.deleteRecursively();
  }
}
