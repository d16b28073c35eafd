package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminBodies.CutScope;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutSource;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes the next increment in a target, or the full backup that increments can follow. */
record IncrementWriter(
    VerifiedBackupWriter writer,
    BackupClient admin,
    Optional<Long> bytesPerSecond,
    PlainOption plain) {
  /**
   * @param keyspaces none for all that have increments
   * @return empty if another run is under way
   */
  Optional<Manifest> make(List<String> keyspaces) throws IOException, DamagedBackupException {
    String cluster = admin.read(AdminRoutes.CLUSTER.of()).clusterId();
    BackupRepository repository = writer.repository();
    Catalog catalog = repository.catalog();
    plain.check(catalog, repository.key(), cluster, keyspaces);
    Optional<IncrementBase> base =
        IncrementBase.find(catalog, cluster, keyspaces, repository.key());
    if (base.isEmpty()) {
      writer
          .err()
          .println(
              "there is no verified backup to follow yet, or it is archived, so this one is a full one");
    }
    CutScope scope =
        base.isEmpty() ? ClusterCut.wholeScope(keyspaces) : ClusterCut.incrementScope(keyspaces);
    Optional<ClusterCut> cut =
        ClusterCut.makeUnlessInUse(admin, scope, bytesPerSecond, writer.err());
    if (cut.isEmpty()) {
      return Optional.empty();
    }
    CutSource checked = BackupCreate.checkDate(cut.get(), Instant.now());
    return Optional.of(
        base.isEmpty()
            ? writer.make(checked, Manifest.CUT)
            : follow(base.get(), new IncrementCut(cut.get())));
  }

  private Manifest follow(IncrementBase base, IncrementCut cut)
      throws IOException, DamagedBackupException {
    try {
      check(cut.cut(), base.backup());
      link(base, cut);
    } catch (IOException | RuntimeException e) {
      cut.close();
      throw e;
    }
    Manifest written = writer.makeIncrement(cut, base.backup(), cut.chains());
    checkParents(written, base.backup());
    return written;
  }

  /**
   * Gives each keyspace of a cut its parent, or says why it is written whole. After a missing link
   * all are, as the parent of any may be marked as damaged now.
   */
  private void link(IncrementBase base, IncrementCut cut) throws IOException {
    Map<CutKeyspace, Optional<RestorePoint>> parents = new LinkedHashMap<>();
    String whyNone = base.backup().describe() + " doesn't have it";
    try {
      for (CutKeyspace keyspace : cut.cut().keyspaces()) {
        parents.put(keyspace, base.parentOf(keyspace.name()));
      }
    } catch (DamagedBackupException e) {
      writer.repository().markDamaged(e.name());
      whyNone = String.valueOf(e.getMessage());
      parents.clear();
    }
    for (CutKeyspace keyspace : cut.cut().keyspaces()) {
      parents
          .getOrDefault(keyspace, Optional.empty())
          .map(parent -> cut.follow(parent, keyspace, base.increments().size()))
          .orElse(Optional.of(whyNone))
          .ifPresent(
              why ->
                  writer
                      .err()
                      .println("keyspace %s is written whole: %s".formatted(keyspace.name(), why)));
    }
  }

  /**
   * Otherwise all later increments follow one whose parent was found damaged while it was written.
   */
  private void checkParents(Manifest written, BackupName base) throws IOException {
    for (String id : Stream.concat(Stream.of(base.id()), written.parents()).distinct().toList()) {
      RestorePoint parent = writer.repository().folder(base.withId(id)).point();
      if (!parent.isVerified() || parent.isDamaged()) {
        writer.repository().markDamaged(base.withId(written.id()));
        throw BackupFailures.failed(
            "%s was deleted or found damaged meanwhile, and this increment builds on it"
                .formatted(id),
            "Run it again.");
      }
    }
  }

  private static void check(Cut cut, BackupName base) {
    if (!cut.cluster().equals(base.cluster())) {
      throw BackupFailures.failed("the endpoints belong to several clusters", "Name those of one.");
    }
    // With only standbys and retired keyspaces, an increment is empty, like a full backup.
    if (cut.keyspaces().isEmpty()
        && cut.leftOut().stream().anyMatch(each -> !each.reason().equals("retired"))) {
      throw BackupFailures.failed(
          "no keyspace has increments, which need a history with renewals",
          "'kv keyspaces set NAME --history 1h --history-keeps renewals' turns it on.");
    }
  }
}
