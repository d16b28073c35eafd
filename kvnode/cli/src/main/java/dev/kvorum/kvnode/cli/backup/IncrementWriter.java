package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminBodies.CutScope;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutSource;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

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
    if (base.backup().verifiedManifest().isEmpty()) {
      throw BackupFailures.failed(
          "backup %s was deleted or found damaged meanwhile, so its increment is of no use"
              .formatted(base.backup().name().id()),
          "Run it again.");
    }
    return written;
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
