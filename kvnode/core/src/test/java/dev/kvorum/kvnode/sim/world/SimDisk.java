package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.log.DataFiles;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A disk in memory that loses unforced data as a real one may. Whole writes, parts of writes and
 * directory changes are lost or kept independently, as a seed decides.
 *
 * <p>One thread. A handle that was opened before a {@link #crash} or {@link #kill} fails from then
 * on.
 */
public final class SimDisk implements Disk {

  private final SplittableRandom random;
  private final Set<SimFile.Content> dirty = new LinkedHashSet<>();
  private final List<NameChange> unforcedNames = new ArrayList<>();
  private TreeMap<String, SimFile.Content> names = new TreeMap<>();
  private final TreeMap<String, SimFile.Content> forcedNames = new TreeMap<>();
  private final SimFaults faults = new SimFaults();
  private final List<Freeing> freeing = new ArrayList<>();
  private LongSupplier nowNanos = () -> 0;
  private Predicate<String> isApart = _ -> false;
  private Predicate<String> isAllowed = _ -> true;
  private final SplittableRandom apartRandom;
  private long life;
  private long forces;
  private long powerLosses;

  /**
   * A change of the directory: {@code from} goes, {@code to} becomes the content; either may be
   * absent ("" ).
   */
  private record NameChange(String from, String to, SimFile.Content content) {
    boolean in(String directory) {
      return directory.equals(parent(from.isEmpty() ? to : from));
    }

    void applyTo(TreeMap<String, SimFile.Content> names) {
      names.remove(from);
      if (!to.isEmpty()) {
        names.put(to, content);
      }
    }
  }

  /** A deleted file that still has its space, unless its process has ended. */
  private record Freeing(long bytes, long life, long endNanos) {}

  public SimDisk(long seed) {
    random = new SplittableRandom(seed);
    apartRandom = new SplittableRandom(~seed);
  }

  /**
   * Gives the log's bounds and the second copies a random stream of their own, so that recorded
   * seeds don't depend on them. A power cut tears them as any file, but they take no space, and
   * planned failures count only the force of the disk probe. The log's own crash tests count all.
   */
  void setRedundantFilesApart() {
    isApart = path -> path.equals("wal/bounds") || path.endsWith(".copy.json");
  }

  /** Fails the test for a file that would stay behind when a node's data is set aside. */
  void allowOnlyDataFiles() {
    isAllowed = DataFiles.NODE::includes;
  }

  private SplittableRandom randomOf(SimFile.Content content) {
    return content.isApart ? apartRandom : random;
  }

  SimFaults plannedFaultsOf(SimFile.Content content) {
    return content.isApart ? new SimFaults() : faults;
  }

  /** The power fails. Forced data stays; the rest is kept, lost or torn. */
  public void crash() {
    life++;
    powerLosses++;
    for (NameChange change : unforcedNames) {
      if (randomOf(change.content()).nextBoolean()) {
        change.applyTo(forcedNames);
      }
    }
    unforcedNames.clear();
    names = new TreeMap<>(forcedNames);
    dirty.forEach(content -> content.crash(randomOf(content)));
    dirty.clear();
  }

  /**
   * The process dies and the machine runs on: all written data stays, though not all of it is
   * durable.
   */
  public void kill() {
    life++;
  }

  /** The id of the machine's current boot: a new one after each power failure. */
  public Optional<String> machineBoot() {
    return Optional.of("run " + powerLosses);
  }

  /** The disk is replaced by an empty one. */
  public void wipe() {
    life++;
    names.clear();
    forcedNames.clear();
    unforcedNames.clear();
    dirty.clear();
  }

  /** Replaces the content with an earlier copy of a volume, from which the machine boots anew. */
  public void restore(SimDisk copied) {
    wipe();
    powerLosses = Math.max(powerLosses, copied.powerLosses) + 1;
    copied.names.forEach((path, content) -> names.put(path, content.copy()));
    forcedNames.putAll(names);
  }

  /** Without the time, no deletion of a large file ends. */
  public void follow(LongSupplier timeNanos) {
    nowNanos = timeNanos;
  }

  /** The faults that are injected into this disk. */
  public SimFaults faults() {
    return faults;
  }

  /** Flips one bit of a file, as damage of the disk does. */
  public void flipBit(String path, long bit) {
    names.get(path).flipBit(bit);
  }

  /** Truncates a file, as damage of the disk does. */
  public void truncate(String path, long size) {
    names.get(path).cut((int) size);
  }

  void takeFiles(SimDisk other, Predicate<String> paths) {
    other.names.keySet().stream()
        .filter(paths)
        .forEach(path -> names.put(path, other.names.get(path).copy()));
  }

  List<String> paths() {
    return List.copyOf(names.keySet());
  }

  /** A copy of a file's content. */
  public byte[] bytes(String path) {
    return names.get(path).bytes();
  }

  /** An independent disk with the same files, all of them durable. */
  public SimDisk copy(long seed) {
    var copy = new SimDisk(seed);
    copy.powerLosses = powerLosses;
    names.forEach((path, content) -> copy.names.put(path, content.copy()));
    copy.forcedNames.putAll(copy.names);
    return copy;
  }

  public long forces() {
    return forces;
  }

  @Override
  public List<String> list(String directory) {
    String prefix = directory.isEmpty() ? "" : directory + "/";
    var children = new TreeSet<String>();
    for (String path : names.tailMap(prefix).keySet()) {
      if (!path.startsWith(prefix)) {
        break;
      }
      int slash = path.indexOf('/', prefix.length());
      children.add(path.substring(prefix.length(), slash < 0 ? path.length() : slash));
    }
    return List.copyOf(children);
  }

  @Override
  public boolean exists(String path) {
    return names.containsKey(path) || !list(path).isEmpty();
  }

  @Override
  public DiskFile create(String path) throws IOException {
    var content = new SimFile.Content(isApart.test(path));
    plannedFaultsOf(content).beforeWrite();
    change(new NameChange("", path, content));
    return new SimFile(this, content, life);
  }

  @Override
  public DiskFile open(String path) throws IOException {
    return new SimFile(this, find(path), life);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    change(new NameChange(from, to, find(from)));
  }

  @Override
  public void delete(String path) {
    if (names.containsKey(path)) {
      change(new NameChange(path, "", names.get(path)));
    }
  }

  /** A snapshot is as large as its replica pretends to be, and keeps its space for as long. */
  @Override
  public void deleteInSteps(String path, Executor steps) {
    if (faults.nanosPerByte() > 0 && path.startsWith("snapshots/") && names.containsKey(path)) {
      long bytes = names.get(path).size();
      freeing.add(new Freeing(bytes, life, nowNanos.getAsLong() + bytes * faults.nanosPerByte()));
    }
    delete(path);
  }

  @Override
  public void forceDirectory(String directory) throws IOException {
    faults.beforeForce();
    if (faults.honesty() == SimFaults.Honesty.LYING) {
      return;
    }
    for (Iterator<NameChange> changes = unforcedNames.iterator(); changes.hasNext(); ) {
      NameChange change = changes.next();
      if (change.in(directory)) {
        change.applyTo(forcedNames);
        changes.remove();
      }
    }
  }

  @Override
  public long usableBytes() {
    long capacity = faults.capacityBytes();
    return capacity == Long.MAX_VALUE ? capacity : Math.max(0, capacity - usedBytes());
  }

  @Override
  public long sizeBytes() {
    return faults.capacityBytes();
  }

  public long usedBytes() {
    freeing.removeIf(file -> file.life() != life || file.endNanos() <= nowNanos.getAsLong());
    return names.values().stream()
            .distinct()
            .filter(content -> !content.isApart)
            .mapToLong(SimFile.Content::size)
            .sum()
        + freeing.stream().mapToLong(Freeing::bytes).sum();
  }

  void touched(SimFile.Content content) {
    dirty.add(content);
  }

  void forced(SimFile.Content content) {
    forces++;
    if (content.isClean()) {
      dirty.remove(content);
    }
  }

  boolean alive(long handleLife) {
    return handleLife == life;
  }

  private void change(NameChange change) {
    if (!change.to().isEmpty() && !isAllowed.test(change.to())) {
      throw new AssertionError(change.to() + " is missing in DataFiles");
    }
    plannedFaultsOf(change.content()).beforeOperation();
    change.applyTo(names);
    unforcedNames.add(change);
  }

  private SimFile.Content find(String path) throws IOException {
    SimFile.Content content = names.get(path);
    if (content == null) {
      throw new NoSuchFileException(path);
    }
    return content;
  }

  private static String parent(String path) {
    int slash = path.lastIndexOf('/');
    return slash < 0 ? "" : path.substring(0, slash);
  }
}
