package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Says which keyspaces a cluster had at a chosen point, and which points restore them. A keyspace
 * that the chosen one lacks comes from the newest earlier point that has it with the same id
 * (safety rule H9), back to the last full backup of all keyspaces.
 *
 * @param meant the newest readable point that was passed over for the chosen one, or else that one
 * @param takesEarlier false for a full backup that stands for itself, and not for its time
 */
record KeyspaceSources(
    PointChoice choice, RestorePoint chosen, RestorePoint meant, boolean takesEarlier) {
  /** The reasons for which an increment lacks a keyspace that a full backup may have. */
  private static final Set<String> IN_BACKUPS_ONLY = Set.of("leaderless", "no-renewals");

  /**
   * @param leftOut gets each keyspace that no point has
   */
  List<KeyspaceChain> chains(Consumer<String> leftOut) throws DamagedBackupException {
    List<KeyspaceChain> chains = new ArrayList<>();
    List<String> own = chosen.opened().manifest().keyspaceNames();
    for (String name :
        takesEarlier || chosen.manifest().isCutOfAllKeyspaces() ? keyspaceNames() : own) {
      chainOf(name).ifPresentOrElse(chains::add, () -> leftOut.accept(name));
    }
    if (chains.isEmpty() && !own.isEmpty()) {
      throw notFound(own.getFirst());
    }
    return chains;
  }

  /** All points that a restore may read, and its full backup; the oldest first. */
  List<RestorePoint> needed() throws DamagedBackupException {
    Map<String, RestorePoint> byId = new TreeMap<>(Map.of(chosen.id(), chosen.opened()));
    byId.put(chosen.name().base(), catalog().index().point(chosen.name().full()).opened());
    chains(name -> warn("no point has keyspace %s as of %s".formatted(name, meant.id())))
        .forEach(chain -> chain.links().forEach(link -> byId.put(link.id(), link)));
    return List.copyOf(byId.values());
  }

  KeyspaceChain requireChainOf(String keyspace) throws DamagedBackupException {
    if (!takesEarlier) {
      var _ = chosen.opened().manifest().contents(keyspace); // fails with the names that it has
    }
    return chainOf(keyspace).orElseThrow(() -> notFound(keyspace));
  }

  private CommandFailedException notFound(String keyspace) {
    Set<String> names = keyspaceNames();
    return new CommandFailedException(
        ExitCode.NOT_FOUND,
        "there is no keyspace %s as of %s, back to the last backup of all keyspaces"
            .formatted(keyspace, meant.id()),
        names.contains(keyspace)
            ? "Name the id of a point that has it: 'kv backup list --increments' shows them."
            : "--keyspace takes " + String.join(", ", names) + ".");
  }

  /** A point without ids names all keyspaces only if it is of all. */
  private Set<String> keyspaceNames() {
    Set<String> names = new TreeSet<>(meant.manifest().keyspaceIds().keySet());
    Predicate<Manifest> namesAll =
        manifest -> {
          names.addAll(manifest.keyspaceNames());
          names.addAll(manifest.keyspaceIds().keySet());
          manifest.leftOut().stream()
              .filter(each -> manifest.isIncrement() && IN_BACKUPS_ONLY.contains(each.reason()))
              .forEach(each -> names.add(each.name()));
          return manifest.allKeyspaces() || !manifest.keyspaceIds().isEmpty();
        };
    if (!chosen.matches(namesAll)) {
      var _ = earlier(_ -> true, point -> point.matches(namesAll));
    }
    return names;
  }

  private Optional<KeyspaceChain> chainOf(String keyspace) throws DamagedBackupException {
    Set<Identity> identities = new HashSet<>();
    Optional<RestorePoint> found =
        chosen.opened().has(keyspace) ? Optional.of(chosen) : earlierWith(keyspace, identities);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    RestorePoint source = found.get();
    identities.add(identity(meant.manifest(), keyspace));
    CutKeyspace candidate = source.manifest().contents(keyspace).keyspace();
    if (!identities.stream().allMatch(each -> each.fits(candidate))) {
      warn(
          "keyspace %s of %s %s dropped or replaced by %s; restore that point by its id to get it anyway"
              .formatted(
                  keyspace,
                  source.name().describe(),
                  hasIds() ? "was" : "may have been",
                  meant.name().time()));
      return Optional.empty();
    }
    if (!chosen.has(keyspace)) {
      warn(
          "keyspace %s is not in %s, and comes from %s"
                  .formatted(keyspace, chosen.id(), source.name().olderThan(chosen.name()))
              + (hasIds() ? "" : "; it is unknown whether it was replaced in between"));
    }
    return Optional.of(catalog().chain(source, keyspace));
  }

  private boolean hasIds() {
    return !meant.manifest().keyspaceIds().isEmpty();
  }

  /**
   * @param identities gets what the points on the way say, if the meant one has no ids
   */
  private Optional<RestorePoint> earlierWith(String keyspace, Set<Identity> identities)
      throws DamagedBackupException {
    List<BackupName> skipped = new ArrayList<>();
    Optional<RestorePoint> found =
        earlier(
            name -> mayHave(name, keyspace),
            point -> {
              boolean mayHaveIt = point.has(keyspace) || point.readable().isEmpty();
              // The damage of its own backup may be in another keyspace. Unmarked damage is an
              // error.
              boolean counts =
                  point.name().equals(chosen.name().full())
                      || point.isVerified() && !point.needsAnotherKey();
              if (mayHaveIt && !counts && point.exists()) {
                skipped.add(point.name());
              }
              if (!hasIds()) {
                point.readable().ifPresent(each -> identities.add(identity(each, keyspace)));
              }
              return counts && (mayHaveIt || point.matches(Manifest::isCutOfAllKeyspaces));
            });
    if (found.isPresent() && found.get().opened().has(keyspace)) {
      choice.passOver(skipped, found.get());
      return found;
    }
    if (!skipped.isEmpty()) {
      warn(
          "%s may have keyspace %s, but is damaged, unverified, archived or unreadable"
              .formatted(skipped.getFirst().describe(), keyspace));
    }
    return Optional.empty();
  }

  /**
   * What a point says of the keyspace with a name: its id, or that there was none. Before 0.5.0 it
   * may have only a reason for leaving it out, or say nothing.
   */
  private record Identity(Optional<String> id, Optional<String> leftOutFor, boolean namesAll) {
    boolean fits(CutKeyspace keyspace) {
      var noRenewals = Optional.of("no-renewals").filter(_ -> !keyspace.keepsRenewals());
      var why = keyspace.isLeaderless() ? Optional.of("leaderless") : noRenewals;
      boolean fitsWithoutId = leftOutFor.isPresent() ? leftOutFor.equals(why) : !namesAll;
      return id.map(keyspace.id()::equals).orElse(fitsWithoutId);
    }
  }

  private static Identity identity(Manifest manifest, String name) {
    Map<String, String> ids = manifest.keyspaceIds();
    var leftOut = manifest.leftOut().stream().filter(each -> each.name().equals(name)).findAny();
    return new Identity(
        manifest.keyspaceNames().contains(name)
            ? Optional.of(manifest.contents(name).keyspace().id())
            : Optional.ofNullable(ids.get(name)),
        leftOut.filter(_ -> ids.isEmpty()).map(Cut.LeftOut::reason),
        manifest.allKeyspaces() || !ids.isEmpty());
  }

  /** The increments of a backup of named keyspaces have no others. */
  private boolean mayHave(BackupName name, String keyspace) {
    RestorePoint full = catalog().index().point(name.full());
    return full.has(keyspace) || !full.matches(manifest -> !manifest.allKeyspaces());
  }

  /** Its own backup is earlier whatever the clocks say. */
  private Optional<RestorePoint> earlier(
      Predicate<BackupName> shouldRead, Predicate<RestorePoint> test) {
    BackupName name = chosen.name();
    if (chosen.manifest().isCutOfAllKeyspaces()) {
      return Optional.empty();
    }
    List<BackupName> ownChain = new ArrayList<>();
    if (name.base().compareTo(name.id()) > 0) {
      ownChain.addAll(catalog().incrementsBefore(name));
      ownChain.add(name.full());
    }
    return catalog()
        .index()
        .points(ownChain)
        .filter(test)
        .findFirst()
        .or(
            () ->
                catalog()
                    .search(
                        name.cluster(),
                        name.id(),
                        shouldRead,
                        point -> !point.matches(Manifest::isSalvage) && test.test(point)));
  }

  private Catalog catalog() {
    return choice.catalog();
  }

  private void warn(String text) {
    choice.warn().accept(text);
  }
}
