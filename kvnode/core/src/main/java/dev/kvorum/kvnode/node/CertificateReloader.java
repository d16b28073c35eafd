package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.system.RepeatedTask;
import dev.kvorum.kvnode.tls.LiveTls;
import dev.kvorum.kvnode.tls.TlsSettings;
import dev.kvorum.kvnode.tls.TrustedCaFile;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;

/** Reads a node's TLS files at its start, and then at intervals on a thread of its own. */
final class CertificateReloader implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(CertificateReloader.class.getName());

  private final Optional<LiveTls> tls;
  private final RepeatedTask reloads;

  CertificateReloader(Optional<TlsSettings> settings, Disk disk, NodeThreads threads)
      throws IOException {
    var cas = new TrustedCaFile(disk);
    if (settings.isPresent()) {
      tls = Optional.of(new LiveTls(settings.get(), cas, InstantSource.system()));
    } else {
      cas.delete();
      tls = Optional.empty();
    }
    reloads =
        new RepeatedTask(threads.factory("certificates"), LiveTls.RELOAD_INTERVAL, this::reload);
  }

  /** Empty if the node has no TLS. */
  Optional<LiveTls> tls() {
    return tls;
  }

  void start() {
    if (tls.isPresent()) {
      reloads.start();
    }
  }

  /** Waits for a reload that has begun, as that may write to the disk. */
  @Override
  public void close() {
    reloads.stopAndWait();
  }

  private void reload() {
    try {
      tls.orElseThrow().reload();
    } catch (RuntimeException e) { // the node goes on with the files that it has
      LOG.log(System.Logger.Level.WARNING, "the TLS files can't be reloaded", e);
    }
  }
}
