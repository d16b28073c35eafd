package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.log.Dependency;
import dev.kvorum.kvnode.log.Wal;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The records of which replica on this node needs the keys of which other one (safety rule 20).
 * Whatever could remove such keys asks here first: a sweep, a snapshot, a rebuild or a deletion.
 *
 * <p>A record counts from the moment when it is noted, and until its removal is durable in the log.
 * It doesn't depend on an open engine, so it also holds while its replica is closed or unreadable.
 * Thread-safe.
 */
final class Dependencies {

  private enum Stage {
    /** Only this process knows of it. */
    NOTED,
    BEING_WRITTEN,
    DURABLE,
    BEING_REMOVED
  }

  private record StagedDependency(Dependency dependency, Stage stage) {
    StagedDependency in(Stage next) {
      return new StagedDependency(dependency, next);
    }
  }

  private final Wal wal;
  private final Runnable removed;

  /** By the replica that needs the keys. */
  private final Map<Long, StagedDependency> records = new ConcurrentHashMap<>();

  /**
   * @param removed called when a record has left the log, on the log's thread
   */
  Dependencies(Wal wal, Runnable removed) {
    this.wal = wal;
    this.removed = removed;
    wal.dependencies()
        .forEach((id, found) -> records.put(id, new StagedDependency(found, Stage.DURABLE)));
  }

  Optional<Dependency> of(long replica) {
    return Optional.ofNullable(records.get(replica)).map(StagedDependency::dependency);
  }

  /** Whether another replica needs the keys of this one. */
  boolean isNeeded(long source) {
    return on(source).findAny().isPresent();
  }

  /** Whether a child needs keys that no snapshot of this parent has. */
  boolean isNeededAsParent(long source) {
    return on(source).anyMatch(record -> record.dependency().isOnParent());
  }

  /** Whether a crash could still make the node forget that a child needs this parent. */
  boolean hasUnrecordedChild(long source) {
    return on(source)
        .filter(record -> record.dependency().isOnParent())
        .anyMatch(record -> record.stage().compareTo(Stage.DURABLE) < 0);
  }

  /** The replicas that are needed. */
  Set<Long> sources() {
    return records.values().stream()
        .map(record -> record.dependency().source())
        .collect(Collectors.toSet());
  }

  /** The latest entry of this replica's log from which another replica has taken keys. */
  Optional<Long> lastSourceIndex(long source) {
    return on(source).map(record -> record.dependency().sourceIndex()).max(Long::compare);
  }

  /** Makes a dependency count from now on, unless its replica has a record already. */
  void note(long replica, Dependency dependency) {
    records.putIfAbsent(replica, new StagedDependency(dependency, Stage.NOTED));
  }

  /** Like {@link #note}, but it also replaces a record that an older version has left outdated. */
  void noteLatest(long replica, Dependency dependency) {
    records.merge(
        replica,
        new StagedDependency(dependency, Stage.NOTED),
        (known, next) -> known.dependency().ownIndex() < dependency.ownIndex() ? next : known);
  }

  /** Takes back a dependency that was only noted. */
  void withdraw(long replica) {
    records.computeIfPresent(replica, (_, known) -> known.stage() == Stage.NOTED ? null : known);
  }

  /** Has the log write what was noted. The replica must be in the log. */
  void write(long replica) {
    StagedDependency known = records.get(replica);
    if (known != null && advance(replica, known, Stage.NOTED, Stage.BEING_WRITTEN)) {
      wal.setDependency(replica, Optional.of(known.dependency()), () -> written(replica, known));
    }
  }

  boolean isDurable(long replica, Dependency dependency) {
    return new StagedDependency(dependency, Stage.DURABLE).equals(records.get(replica));
  }

  /** The replica has all its keys durably in its own files. */
  void remove(long replica) {
    StagedDependency known = records.get(replica);
    if (known != null && advance(replica, known, Stage.DURABLE, Stage.BEING_REMOVED)) {
      wal.setDependency(
          replica,
          Optional.empty(),
          () -> {
            records.remove(replica, known.in(Stage.BEING_REMOVED));
            removed.run();
          });
    }
  }

  /** The replica's tombstone is durable, so it is never opened again. */
  void deleted(long replica) {
    if (records.remove(replica) != null) {
      removed.run();
    }
  }

  private void written(long replica, StagedDependency noted) {
    if (wal.hasTombstone(replica)) {
      deleted(replica);
    } else {
      records.replace(replica, noted.in(Stage.BEING_WRITTEN), noted.in(Stage.DURABLE));
    }
  }

  private boolean advance(long replica, StagedDependency known, Stage from, Stage to) {
    return records.replace(replica, known.in(from), known.in(to));
  }

  private Stream<StagedDependency> on(long source) {
    return records.values().stream().filter(record -> record.dependency().source() == source);
  }
}
