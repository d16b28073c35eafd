package dev.kvorum.kvnode;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Puts the files of an administrator among Kvorum's, and checks later that they are untouched. */
public final class ForeignFiles {

  private final Path elsewhere;
  private final Map<Path, String> planted = new TreeMap<>();

  /**
   * @param elsewhere a new folder outside those of the test, to which links will lead
   */
  public ForeignFiles(Path elsewhere) throws IOException {
    this.elsewhere = Files.createDirectory(elsewhere);
    for (String name : List.of("node.json", "CURRENT", "0000000000000001.seg")) {
      write(elsewhere.resolve(name));
    }
  }

  /** Plants into a folder and all folders below it, also behind links. */
  public void plantBelow(Path folder) throws IOException {
    for (Path entry : othersIn(folder)) {
      if (Files.isDirectory(entry)) {
        plantBelow(entry);
      }
    }
    plantIn(folder);
  }

  /** Plants files, folders and links, and names that resemble each name in the folder. */
  public void plantIn(Path folder) throws IOException {
    for (Path entry : othersIn(folder)) {
      String name = entry.getFileName().toString();
      if (!name.startsWith("OPTIONS-")) { // RocksDB takes each such name for its own
        write(folder.resolve(name + ".bak"));
      }
      write(folder.resolve("copy of " + name));
    }
    for (String suffix : List.of("seg", "snap", "part", "void", "restore", "sst", "log", "next")) {
      write(folder.resolve("notes." + suffix));
    }
    for (String prefix : List.of("spare-", "kept-", "r1-", "LOG.old.", "MANIFEST-", "forked-")) {
      write(folder.resolve(prefix + "notes"));
    }
    write(folder.resolve("kvorum.yaml"));
    write(Files.createDirectory(folder.resolve("backups")).resolve("node.json"));
    remember(folder.resolve("backups"));
    write(Files.createDirectory(folder.resolve("old.trash")).resolve("CURRENT"));
    remember(folder.resolve("old.trash"));
    remember(Files.createSymbolicLink(folder.resolve("link"), elsewhere));
    remember(Files.createSymbolicLink(folder.resolve("broken"), Path.of("nowhere")));
    Path closed = Files.createDirectory(folder.resolve("lost+found"));
    remember(Files.setPosixFilePermissions(closed, Set.of()));
  }

  /** Moves a folder to another place, and leaves a link that has to stay. */
  public void replaceByLink(Path folder, Path place) throws IOException {
    remember(Files.createSymbolicLink(folder, Files.move(folder, place)));
  }

  public void assertUntouched() throws IOException {
    assertFalse(planted.isEmpty());
    List<Path> touched = new ArrayList<>();
    for (var each : planted.entrySet()) {
      if (!Files.exists(each.getKey(), NOFOLLOW_LINKS)
          || !describe(each.getKey()).equals(each.getValue())) {
        touched.add(each.getKey());
      }
    }
    assertEquals(List.of(), touched);
  }

  /** The files at any depth that were not planted, by their paths from the folder. */
  public List<String> othersBelow(Path folder) throws IOException {
    List<String> paths = new ArrayList<>();
    for (Path entry : othersIn(folder)) {
      String name = entry.getFileName().toString();
      if (Files.isDirectory(entry)) {
        othersBelow(entry).forEach(path -> paths.add(name + "/" + path));
      } else {
        paths.add(name);
      }
    }
    return paths;
  }

  /** A link that has replaced a folder counts as that folder. */
  private List<Path> othersIn(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.filter(entry -> !isPlanted(entry)).sorted().toList();
    }
  }

  private boolean isPlanted(Path entry) {
    return planted.containsKey(entry)
        && (!Files.isSymbolicLink(entry) || entry.endsWith("link") || entry.endsWith("broken"));
  }

  private void write(Path file) throws IOException {
    remember(Files.writeString(file, "not a file of Kvorum"));
  }

  private void remember(Path path) throws IOException {
    planted.put(path, describe(path));
  }

  private static String describe(Path path) throws IOException {
    var file = Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
    return "%s %s %s"
        .formatted(
            file.fileKey(),
            file.lastModifiedTime(),
            Files.getPosixFilePermissions(path, NOFOLLOW_LINKS));
  }
}
