package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.KeyspaceChoice;
import dev.kvorum.kvnode.backup.SalvagedMap;
import dev.kvorum.kvnode.backup.SalvagedMap.KeyspaceState;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies {@link KeyspaceChoice} to the salvaged disks of a restore. */
final class SalvagedKeyspaces {

  /** Doesn't depend on the order in which the user has named the backups. */
  private static final Comparator<KeyspaceChain> NEWEST_MAP_FIRST =
      Comparator.comparingLong((KeyspaceChain disk) -> disk.manifest().disk().map().version())
          .thenComparingLong(disk -> disk.contents().highestVersion())
          .thenComparing(disk -> disk.manifest().id())
          .reversed();

  private final List<RestorePoint> backups;
  private final Consumer<String> warn;
  private final KeyspaceChoice choice;

  SalvagedKeyspaces(List<RestorePoint> named, Consumer<String> warn) {
    Map<String, RestorePoint> byId = new TreeMap<>();
    named.forEach(backup -> byId.put(backup.id(), backup));
    backups = List.copyOf(byId.values());
    this.warn = warn;
    if (!manifests().allMatch(Manifest::isSalvage)) {
      throw CommandFailedException.usage(
          "only salvaged disks are restored together", "Name one backup: it has all keys.");
    }
    if (manifests().map(Manifest::cluster).distinct().count() > 1) {
      throw CommandFailedException.usage(
          "these backups are of different clusters", "Restore them one by one, with --as.");
    }
    choice = KeyspaceChoice.of(manifests().map(SalvagedKeyspaces::mapOf).toList());
  }

  /**
   * A salvage of 0.7.0 or earlier has no map. The versions of its shards stand in: those of a
   * keyspace begin above all that its name has had before.
   */
  private static SalvagedMap mapOf(Manifest manifest) {
    if (hasMap(manifest)) {
      return manifest.disk().map();
    }
    return new SalvagedMap(
        0,
        SalvagedMap.NONE.lastKeyspaceId(),
        manifest.keyspaces().stream()
            .map(
                contents ->
                    new KeyspaceState(
                        Long.parseLong(contents.keyspace().id()),
                        contents.keyspace().name(),
                        SalvagedMap.Phase.OPEN,
                        contents.keyspace().isLeaderless() ? 0 : contents.highestVersion()))
            .toList());
  }

  private static boolean hasMap(Manifest manifest) {
    return !manifest.disk().map().equals(SalvagedMap.NONE);
  }

  /** The keyspaces that served in the end. */
  List<String> names() {
    return List.copyOf(choice.serving().keySet());
  }

  /**
   * The disks that have a keyspace. The first one has its newest settings.
   *
   * @param name one of the {@link #names}, or {@code NAME~ID} for one that is left out
   */
  List<KeyspaceChain> sourcesOf(String name) {
    KeyspaceState keyspace =
        Optional.ofNullable(choice.serving().get(name))
            .or(
                () ->
                    choice.others().stream()
                        .filter(each -> each.nameWhenSetAside().equals(name))
                        .findFirst())
            .orElseThrow(() -> notFound(name));
    List<KeyspaceChain> sources = sourcesOf(keyspace);
    if (sources.isEmpty()) {
      throw notFound(name);
    }
    if (keyspace.name().equals(name)) {
      checkDisksWithoutMap(keyspace);
    }
    return sources;
  }

  private List<KeyspaceChain> sourcesOf(KeyspaceState keyspace) {
    return backups.stream()
        .flatMap(
            backup ->
                backup.manifest().allContents().stream()
                    .filter(each -> each.keyspace().id().equals(Long.toString(keyspace.id())))
                    .map(
                        each ->
                            new KeyspaceChain(
                                each.keyspace().name(), List.of(backup), each.rows())))
        .sorted(NEWEST_MAP_FIRST)
        .toList();
  }

  private CommandFailedException notFound(String name) {
    String dropped =
        choice.others().stream()
            .filter(each -> each.name().equals(name) && !sourcesOf(each).isEmpty())
            .map(KeyspaceState::nameWhenSetAside)
            .collect(Collectors.joining(" or "));
    return new CommandFailedException(
        ExitCode.NOT_FOUND,
        dropped.isEmpty()
            ? "the salvaged disks have no keyspace " + name
            : "keyspace %s was dropped, or has never served".formatted(name),
        dropped.isEmpty()
            ? "--keyspace takes " + String.join(", ", names()) + "."
            : "To restore it all the same, write --keyspace %s --as %s".formatted(dropped, name));
  }

  /** Such a disk can't always tell whether it is from before or after a change of the keyspace. */
  private void checkDisksWithoutMap(KeyspaceState keyspace) {
    Map<Long, List<KeyspaceChain>> namesakes = new TreeMap<>();
    Stream.concat(Stream.of(keyspace), choice.others().stream())
        .filter(
            each -> each.name().equals(keyspace.name()) && each.phase() == SalvagedMap.Phase.OPEN)
        .forEach(each -> namesakes.put(each.id(), sourcesOf(each)));
    if (namesakes.size() > 1
        && !namesakes.values().stream().allMatch(SalvagedKeyspaces::recordItsVersions)) {
      Map<Long, List<String>> ids = new TreeMap<>();
      namesakes.forEach(
          (id, disks) -> ids.put(id, disks.stream().map(disk -> disk.manifest().id()).toList()));
      throw CommandFailedException.usage(
          "keyspace %s was replaced, and these salvages don't tell which one is the last"
              .formatted(keyspace.name()),
          "Salvage the disks again with this kv, or name the backups of one keyspace. By its id, the oldest first: "
              + ids);
    }
    boolean mayBeUndropped =
        sourcesOf(keyspace).stream().anyMatch(disk -> !hasMap(disk.manifest()));
    for (RestorePoint backup : backups) {
      for (Cut.LeftOut each : backup.manifest().leftOut()) {
        if (each.name().equals(keyspace.name()) && each.reason().equals("leaderless")) {
          warn.accept(
              "backup %s lacks keyspace %s, as an earlier kv has made it: salvage its disk again"
                  .formatted(backup.id(), each.name()));
        } else if (isAbout(each, keyspace)
            && each.reason().equals("dropped")
            && (mayBeUndropped || !hasMap(backup.manifest()))) {
          warn.accept(
              "keyspace %s is restored, although backup %s has it as dropped: an earlier kv has not recorded which came last"
                  .formatted(keyspace.name(), backup.id()));
        }
      }
    }
  }

  private static boolean recordItsVersions(List<KeyspaceChain> disks) {
    return disks.stream()
        .anyMatch(
            disk ->
                hasMap(disk.manifest())
                    || !disk.contents().keyspace().isLeaderless()
                        && !disk.contents().keyspace().shards().isEmpty());
  }

  private static boolean isAbout(Cut.LeftOut leftOut, KeyspaceState keyspace) {
    String name = leftOut.name().replace('+', '~');
    return name.equals(keyspace.name()) || name.equals(keyspace.nameWhenSetAside());
  }

  /** The keyspaces that a restore of all leaves out, each with the reason. */
  Map<String, String> leftOut() {
    Map<String, String> reasons = new TreeMap<>();
    for (Cut.LeftOut each : choice.leftOut()) {
      reasons.put(
          each.name(),
          each.reason().equals("new") ? "it has never served" : whyDropped(each.name()));
    }
    for (RestorePoint backup : backups) {
      for (Cut.LeftOut each : backup.manifest().leftOut()) {
        if (!hasMap(backup.manifest())
            && choice.serving().values().stream().noneMatch(serving -> isAbout(each, serving))) {
          reasons.putIfAbsent(each.name(), backup.whyItLacks(each));
        }
      }
    }
    return reasons;
  }

  private static String whyDropped(String name) {
    return "it was dropped or replaced; to get it back, restore it with --keyspace %s --as NAME"
        .formatted(name);
  }

  private Stream<Manifest> manifests() {
    return backups.stream().map(RestorePoint::manifest);
  }
}
