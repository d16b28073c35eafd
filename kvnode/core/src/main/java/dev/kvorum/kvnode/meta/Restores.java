package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What meta knows of restores.
 *
 * @param records in the order in which they were first started
 * @param guards of the keyspaces that are being restored under conditions
 * @param forgottenUpToMillis the time of the newest backup whose record was forgotten after it had
 *     restored a keyspace; 0 if none was
 * @param awaited the name of the recorded restore that a new cluster begins with; clients are
 *     refused until it is completed. Otherwise empty
 */
public record Restores(
    List<RestoreRecord> records,
    List<RestoreGuard> guards,
    long forgottenUpToMillis,
    @OmittedIfDefault String awaited) {

  public static final int RECORDS_MAX = 32;

  static final Restores NONE = awaiting("");

  /** First those that can run again without harm, and then those that rule out fewest backups. */
  private static final Comparator<RestoreRecord> FORGOTTEN_FIRST =
      Comparator.comparing(RestoreRecord::hasRestoredAny)
          .thenComparingLong(RestoreRecord::backupAtMillis);

  public Restores {
    records = List.copyOf(records);
    guards = List.copyOf(guards);
    for (RestoreRecord record : records) {
      if (record.isCompleted() && record.run().name().equals(awaited)) {
        awaited = "";
      }
    }
  }

  public static Restores awaiting(String name) {
    return new Restores(List.of(), List.of(), 0, name);
  }

  /** The record of a run's restore, whichever run has started last. */
  public Optional<RestoreRecord> recordOf(RestoreRun run) {
    return records.stream().filter(record -> record.run().isOfSameRestore(run)).findFirst();
  }

  public Optional<RestoreGuard> guard(long keyspace) {
    return guards.stream().filter(guard -> guard.keyspace() == keyspace).findFirst();
  }

  /** Refuses all runs of a restore but the one that has started last. */
  public Optional<RequestRefusal> superseded(RestoreRun run) {
    return recordOf(run).filter(record -> record.run().equals(run)).isPresent()
        ? Optional.empty()
        : refuseAsConflict(
            "this run of restore %s has not started, or a later run has taken over"
                .formatted(run.name()));
  }

  /** Refuses a restore without a record that may have had one, or for which there is no room. */
  Optional<RequestRefusal> refusalToAdd(long backupAtMillis) {
    if (forgottenUpToMillis > 0 && backupAtMillis <= forgottenUpToMillis) {
      return Optional.of(
          RequestRefusal.precondition(
              "the cluster keeps %d records of restores, and has forgotten some with backups up to %s, so this one may have run before: restore a newer backup, or this one without a record"
                  .formatted(RECORDS_MAX, Instant.ofEpochMilli(forgottenUpToMillis))));
    }
    return records.size() >= RECORDS_MAX && nextToForget().isEmpty()
        ? refuseAsConflict(
            "%d recorded restores have a keyspace in the phase restoring: drop one of these"
                .formatted(RECORDS_MAX))
        : Optional.empty();
  }

  private Optional<RestoreRecord> nextToForget() {
    return records.stream()
        .filter(record -> record.loadingKeyspaces().findAny().isEmpty())
        .min(FORGOTTEN_FIRST);
  }

  /** Replaces the record of the same restore, or adds one. */
  Restores with(RestoreRecord changed) {
    if (recordOf(changed.run()).isPresent()) {
      return withRecords(record -> record.run().isOfSameRestore(changed.run()) ? changed : record);
    }
    List<RestoreRecord> kept = new ArrayList<>(records);
    long upTo = forgottenUpToMillis;
    if (kept.size() >= RECORDS_MAX) {
      RestoreRecord forgotten = nextToForget().orElseThrow();
      kept.remove(forgotten);
      if (forgotten.hasRestoredAny()) {
        upTo = Math.max(upTo, Math.max(1, forgotten.backupAtMillis()));
      }
    }
    kept.add(changed);
    return new Restores(kept, guards, upTo, awaited);
  }

  /** A keyspace was created to take rows. */
  Restores begun(Keyspace keyspace, RestoreConditions conditions) {
    List<RestoreGuard> more = new ArrayList<>(guards);
    more.add(new RestoreGuard(keyspace.id(), conditions, 0, false, ""));
    return new Restores(records, more, forgottenUpToMillis, awaited)
        .withRecords(
            record ->
                record.with(
                    part ->
                        conditions.run().contains(record.run())
                            && part.name().equals(keyspace.plainName()),
                    part -> part.loading(keyspace.id(), 0),
                    keyspace.createdAtMillis()));
  }

  /** Any keyspace was opened. Its record changes in the same step (safety rule B13). */
  Restores opened(long keyspace, long atMillis) {
    return ended(keyspace, RestoreRecord.Part::opened, atMillis);
  }

  /** Any keyspace was deleted. */
  Restores removed(long keyspace, long atMillis) {
    return ended(keyspace, part -> RestoreRecord.Part.pending(part.name(), part.rows()), atMillis);
  }

  private Restores ended(long keyspace, UnaryOperator<RestoreRecord.Part> end, long atMillis) {
    List<RestoreGuard> rest =
        guards.stream().filter(guard -> guard.keyspace() != keyspace).toList();
    return new Restores(records, rest, forgottenUpToMillis, awaited)
        .withRecords(record -> record.with(part -> part.loads(keyspace), end, atMillis));
  }

  /** Without effect on a keyspace that has no guard. */
  Restores withGuard(long keyspace, UnaryOperator<RestoreGuard> change) {
    return new Restores(
        records,
        guards.stream()
            .map(guard -> guard.keyspace() == keyspace ? change.apply(guard) : guard)
            .toList(),
        forgottenUpToMillis,
        awaited);
  }

  private Restores withRecords(UnaryOperator<RestoreRecord> change) {
    return new Restores(
        records.stream().map(change).toList(), guards, forgottenUpToMillis, awaited);
  }
}
