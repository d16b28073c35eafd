package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.meta.RestoreLeaseCommand;
import java.io.PrintStream;

/** Tells a cluster that the client of a copy still runs, until this is closed. */
final class RestoreLease implements AutoCloseable {

  private final Thread renewer;

  RestoreLease(BackupClient admin, String keyspaceId, PrintStream err) {
    renewer =
        Thread.ofPlatform()
            .daemon()
            .name("kv-copy-lease")
            .start(() -> renewUntilInterrupted(admin, keyspaceId, err));
  }

  /** A failure ends no copy: the next rows show whether the keyspace is still there. */
  private static void renewUntilInterrupted(
      BackupClient admin, String keyspaceId, PrintStream err) {
    while (true) {
      try {
        Thread.sleep(RestoreLeaseCommand.RENEWAL);
        admin.attempt(AdminRoutes.RENEW_RESTORE.of(keyspaceId));
      } catch (CallFailedException failed) {
        err.println("the lease of the copy was not renewed: " + BackupFailures.describe(failed));
      } catch (InterruptedException closed) {
        return;
      }
    }
  }

  @Override
  public void close() {
    renewer.interrupt();
  }
}
