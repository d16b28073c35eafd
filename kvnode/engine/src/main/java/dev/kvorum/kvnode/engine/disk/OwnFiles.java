package dev.kvorum.kvnode.engine.disk;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that Kvorum writes in one kind of folder. Moving or deleting such a folder touches only
 * entries with these names. All others stay where they are, and so does a folder that is a link or
 * a mount point.
 */
public final class OwnFiles {

  private final Pattern files;
  private final Map<Pattern, OwnFiles> folders;

  private OwnFiles(Pattern files, Map<Pattern, OwnFiles> folders) {
    this.files = files;
    this.folders = folders;
  }

  /** Names are given as regular expressions. */
  public static OwnFiles named(String... names) {
    return new OwnFiles(Pattern.compile(String.join("|", names)), Map.of());
  }

  public OwnFiles and(String names) {
    return new OwnFiles(Pattern.compile(files.pattern() + "|" + names), folders);
  }

  /** Adds the names of the other's files, but not those of its folders. */
  public OwnFiles and(OwnFiles other) {
    return and(other.files.pattern());
  }

  public OwnFiles andFolders(String names, OwnFiles content) {
    var more = new HashMap<>(folders);
    more.put(Pattern.compile(names), content);
    return new OwnFiles(files, more);
  }

  /**
   * @param path relative to the folder, with {@code /} between its names
   */
  public boolean includes(String path) {
    int slash = path.indexOf('/');
    return slash < 0
        ? files.matcher(path).matches() || contentOf(path).isPresent()
        : contentOf(path.substring(0, slash))
            .filter(content -> content.includes(path.substring(slash + 1)))
            .isPresent();
  }

  /** Kvorum's entries directly in a folder. */
  public List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.filter(entry -> includes(nameOf(entry))).sorted().toList();
    }
  }

  /** Whether a folder has a file of Kvorum, at any depth. */
  public boolean existIn(Path folder) {
    return namesIn(folder)
        .anyMatch(
            name ->
                contentOf(name)
                    .map(content -> content.existIn(folder.resolve(name)))
                    .orElseGet(() -> includes(name)));
  }

  /**
   * Whether a folder is Kvorum's as a whole, so that it can be renamed. A folder that can't be
   * listed counts as such, because a repair has to get a damaged folder out of its way.
   */
  public boolean areAloneIn(Path folder) {
    return !Directories.isLinkOrMountPoint(folder)
        && namesIn(folder)
            .allMatch(
                name ->
                    contentOf(name)
                        .map(content -> content.areAloneIn(folder.resolve(name)))
                        .orElseGet(() -> includes(name)));
  }

  /** Deletes Kvorum's files, and the folder too if it has nothing else. It may be missing. */
  public void delete(Path folder) throws IOException {
    if (areAloneIn(folder)) {
      LargeFiles.deleteDirectory(folder);
    } else if (Files.isDirectory(folder)) {
      for (Path entry : list(folder)) {
        Optional<OwnFiles> content = contentOf(nameOf(entry));
        if (content.isPresent()) {
          content.get().delete(entry);
        } else {
          LargeFiles.deleteDirectory(entry);
        }
      }
      Directories.force(folder);
    }
  }

  /**
   * Moves Kvorum's files to the same paths below the target. Files behind a link or a mount point
   * stay on their disk: they move to a folder there that has the target's name. After a crash or an
   * error, a second call moves the rest. The caller forces the parents of both folders.
   *
   * @return the folders behind links and mount points that have got files
   */
  public List<Path> move(Path folder, Path target) throws IOException {
    List<Path> elsewhere = new ArrayList<>();
    move(folder, target, nameOf(target), elsewhere);
    return elsewhere;
  }

  private void move(Path folder, Path wanted, String asideName, List<Path> elsewhere)
      throws IOException {
    if (areAloneIn(folder) && !Files.exists(wanted, LinkOption.NOFOLLOW_LINKS)) {
      rename(folder, wanted);
      return;
    }
    if (Files.isSymbolicLink(folder) && !Files.isDirectory(folder)) {
      // Once its disk is mounted again, the old files would appear among the new ones.
      throw new FileSystemException(
          folder.toString(),
          null,
          "it is a link to " + Files.readSymbolicLink(folder) + ", where no folder is");
    }
    boolean stays = Directories.isLinkOrMountPoint(folder);
    Path target = stays ? folder.resolve(asideName) : wanted;
    for (Path entry : list(folder)) {
      Path moved = target.resolve(entry.getFileName());
      Optional<OwnFiles> content = contentOf(nameOf(entry));
      if (content.isPresent()) {
        content.get().move(entry, moved, asideName, elsewhere);
      } else {
        rename(entry, moved);
      }
    }
    if (Files.isDirectory(target)) {
      Directories.force(target);
      if (!target.equals(wanted)) {
        elsewhere.add(target);
      }
    }
    Directories.force(folder);
    if (!stays) {
      deleteIfEmpty(folder);
    }
  }

  private static void rename(Path from, Path to) throws IOException {
    Directories.makeAll(Objects.requireNonNull(to.getParent()));
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * It looks first, as Linux refuses a user without rights on the parent even if the folder is
   * full.
   */
  private static void deleteIfEmpty(Path folder) throws IOException {
    if (namesIn(folder).findAny().isPresent()) {
      return;
    }
    try {
      Files.delete(folder);
    } catch (DirectoryNotEmptyException _) {
      // It stays for the files of others.
    }
  }

  private Optional<OwnFiles> contentOf(String name) {
    return folders.entrySet().stream()
        .filter(folder -> folder.getKey().matcher(name).matches())
        .map(Map.Entry::getValue)
        .findAny();
  }

  /** Empty if the folder can't be listed. */
  private static Stream<String> namesIn(Path folder) {
    return Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of);
  }

  private static String nameOf(Path path) {
    return String.valueOf(path.getFileName());
  }
}
