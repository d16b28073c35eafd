package dev.kvorum.kvnode.powerloss;

import dev.kvorum.kvnode.JavaProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A folder that can lose unsynced changes. It records the changes by processes that were started
 * with {@link #environment}.
 *
 * <p>{@link #losePower} may only be called after all these processes were killed. The content at
 * the begin of the watch and after each power loss counts as synced.
 */
public final class WatchedFolder {

  /** How the simulated disk handles syncs. */
  public enum Syncs {
    HONEST,
    /** It reports success but does nothing. */
    LYING
  }

  private final Path folder;
  private final Path journal;
  private final Path library;
  private final Syncs syncs;
  private Set<Long> there;

  private WatchedFolder(Path folder, Path journal, Path library, Syncs syncs) {
    this.folder = folder;
    this.journal = journal;
    this.library = library;
    this.syncs = syncs;
  }

  /**
   * Watches an existing folder, or skips the test if the machine can't.
   *
   * @param journal a folder outside it, on the same file system
   */
  public static WatchedFolder begin(Path folder, Path journal, Syncs syncs)
      throws IOException, InterruptedException {
    Path library = Preload.library("powerloss");
    var watched = new WatchedFolder(folder.toRealPath(), journal.toAbsolutePath(), library, syncs);
    watched.beginAnew();
    return watched;
  }

  /** The environment for a process whose changes in the folder are to be recorded. */
  public Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>();
    environment.put("LD_PRELOAD", library.toString());
    environment.put("POWERLOSS_DIR", folder.toString());
    environment.put("POWERLOSS_JOURNAL", journal.toString());
    if (syncs == Syncs.LYING) {
      environment.put("POWERLOSS_LIES", "1");
    }
    return environment;
  }

  /**
   * Starts a Java program of the tests as a watched process, with the folder as its first argument.
   */
  public Process start(Class<?> program, String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of(folder.toString()));
    all.addAll(List.of(arguments));
    ProcessBuilder builder =
        JavaProcess.of(List.of("-Xmx192m", "-XX:TieredStopAtLevel=1"), program.getName(), all);
    builder.environment().putAll(environment());
    return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  /** Removes all or a random part of the unsynced changes from the folder. */
  public PowerLoss.Losses losePower(PowerLoss.Extent extent, SplittableRandom random)
      throws IOException {
    var powerLoss = new PowerLoss(folder, journal, extent, random);
    PowerLoss.Losses losses = powerLoss.happen(there);
    beginAnew();
    return losses;
  }

  private void beginAnew() throws IOException {
    Path graves = journal.resolve("graves");
    Files.createDirectories(graves);
    Files.deleteIfExists(journal.resolve("journal"));
    try (Stream<Path> names = Files.list(graves)) {
      for (Path grave : names.toList()) {
        Files.delete(grave);
      }
    }
    there = inodes(folder).keySet();
  }

  /** The regular files below a folder by their inodes. */
  static Map<Long, Path> inodes(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(Files::isRegularFile)
          .collect(Collectors.toMap(WatchedFolder::inode, file -> file, (one, _) -> one));
    }
  }

  static long inode(Path file) {
    try {
      return (long) Files.getAttribute(file, "unix:ino");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
