package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminBodies.CutScope;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutSource;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Makes the next increment in a target, or the full backup that increments can follow. */
record IncrementWriter(VerifiedBackupWriter writer, BackupClient admin, long bytesPerSecond) {
  /**
   * @param keyspaces none for all that have increments
   * @return empty if another run is under way
   */
  Optional<Manifest> make(List<String> keyspaces) throws IOException, DamagedBackupException {
    String cluster = admin.read(AdminRoutes.CLUSTER.of()).clusterId();
    Optional<IncrementBase> base = IncrementBase.find(writer.repository(), cluster, keyspaces);
    if (base.isEmpty()) {
      writer.err().println("there is no verified backup to follow yet, so this one is a full one");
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
      check(cut.cut(), base.backup().name());
      base.link(cut, writer.err());
    } catch (IOException | RuntimeException e) {
      cut.close();
      throw e;
    }
    Manifest written = writer.makeIncrement(cut, base.backup(), cut.chains());
    checkParents(written, base.backup());
    return written;
  }

  /**
   * Otherwise all later increments follow one whose parent was found damaged while it was written.
   */
  private static void checkParents(Manifest written, BackupFolder base) throws IOException {
    Set<String> parents = new TreeSet<>(Set.of(base.name().id()));
    written.keyspaces().stream()
        .map(Manifest.Contents::chain)
        .filter(chain -> !chain.isWhole())
        .forEach(chain -> parents.add(chain.parent()));
    for (String parent : parents) {
      if (base.withId(parent).verifiedManifest().isEmpty()) {
        base.withId(written.id()).markDamaged();
        throw BackupFailures.failed(
            "%s was deleted or found damaged meanwhile, and this increment builds on it"
                .formatted(parent),
            "Run it again.");
      }
    }
  }

  private static void check(Cut cut, BackupName base) {
    if (!cut.cluster().equals(base.cluster())) {
      throw BackupFailures.failed("the endpoints belong to several clusters", "Name those of one.");
    }
    if (cut.keyspaces().isEmpty()) {
      throw BackupFailures.failed(
          "no keyspace has increments, which need a history with renewals",
          "'kv keyspaces set NAME --history 1h --history-keeps renewals' turns it on.");
    }
  }
}
