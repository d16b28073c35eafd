package dev.kvorum.kvnode.cli.shell;

import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A file that has its name only when it is complete, and keeps the rights of a file that it
 * replaces. Until then it lies beside that name in a folder which only this user can enter.
 */
public final class NewFile implements Closeable {

  /** The shell has opened these already, perhaps to append to a file. */
  private static final Pattern DESCRIPTOR =
      Pattern.compile("/dev/std(out|err)|/(dev|proc/self)/fd/[0-9]+");

  private enum Mode {
    NEW,
    PRIVATE,
    REPLACING
  }

  private final Path file;

  /** Empty for a device or a pipe, which is written directly. */
  private final Optional<Path> part;

  private final boolean replace;
  private final FileOutputStream out;

  private NewFile(Path file, Optional<Path> part, boolean replace) throws IOException {
    this.file = file;
    this.part = part;
    this.replace = replace;
    this.out = new FileOutputStream(part.orElse(file).toFile(), /* append= */ part.isEmpty());
  }

  /**
   * @throws FileAlreadyExistsException unless it may be replaced
   */
  public static NewFile create(Path name, boolean replace) throws IOException {
    return create(name, replace ? Mode.REPLACING : Mode.NEW);
  }

  private static NewFile create(Path name, Mode mode) throws IOException {
    boolean replace = mode == Mode.REPLACING;
    boolean exists = Files.exists(name);
    if (exists && (!Files.isRegularFile(name) || DESCRIPTOR.matcher(name.toString()).matches())) {
      return new NewFile(name, Optional.empty(), replace);
    }
    Path file = exists ? name.toRealPath() : followLinks(name);
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !replace) {
      throw new FileAlreadyExistsException(name.toString());
    }
    Path folder = Files.createTempDirectory(folderOf(file), "kv-export-");
    Path part = folder.resolve("part");
    folder.toFile().deleteOnExit(); // also after Ctrl-C
    part.toFile().deleteOnExit();
    if (exists) {
      FileRights.copyAccessList(file, part);
    } else if (mode == Mode.PRIVATE) {
      FileRights.createPrivate(part);
    }
    return new NewFile(file, Optional.of(part), replace);
  }

  /** As {@link #create}, for a file that replaces none, and that only its owner may read. */
  public static NewFile createPrivate(Path name) throws IOException {
    return create(name, Mode.PRIVATE);
  }

  /** Where a missing file will be: a symbolic link may point to it already. */
  static Path followLinks(Path name) throws IOException {
    Path file = name.toAbsolutePath();
    while (Files.isSymbolicLink(file) && Files.notExists(file)) { // false for a loop of links
      file = file.resolveSibling(Files.readSymbolicLink(file));
    }
    return file;
  }

  public FileOutputStream out() {
    return out;
  }

  /** Syncs the file, and then gives it its name durably. Returns warnings about lost rights. */
  public List<String> complete() throws IOException {
    if (part.isEmpty()) {
      FileSync.inPlace(file, out.getChannel());
      return List.of();
    }
    List<String> warnings =
        replace && Files.exists(file) ? FileRights.copy(file, part.get()) : List.of();
    FileSync.content(out.getChannel());
    out.close();
    if (replace) {
      Files.move(part.get(), file, StandardCopyOption.ATOMIC_MOVE);
    } else {
      Files.move(part.get(), file); // refuses one that came meanwhile
    }
    Files.delete(folderOf(part.get()));
    FileSync.name(file);
    return warnings;
  }

  @Override
  public void close() throws IOException {
    out.close();
    if (part.isPresent()) {
      Files.deleteIfExists(part.get());
      Files.deleteIfExists(folderOf(part.get()));
    }
  }

  private static Path folderOf(Path file) {
    return Objects.requireNonNull(file.getParent());
  }
}
