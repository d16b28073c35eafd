package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.tls.LiveTls;
import dev.kvorum.kvnode.tls.TlsSettings;
import dev.kvorum.kvnode.tls.TrustedCaFile;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Reads a node's TLS files at its start, and then at intervals on a thread of its own. */
final class CertificateReloader implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(CertificateReloader.class.getName());

  private final Optional<LiveTls> tls;
  private final ScheduledExecutorService thread;

  CertificateReloader(Optional<TlsSettings> settings, Disk disk, NodeThreads threads)
      throws IOException {
    var cas = new TrustedCaFile(disk);
    if (settings.isPresent()) {
      tls = Optional.of(new LiveTls(settings.get(), cas, InstantSource.system()));
    } else {
      cas.delete();
      tls = Optional.empty();
    }
    thread = Executors.newSingleThreadScheduledExecutor(threads.factory("certificates"));
  }

  /** Empty if the node has no TLS. */
  Optional<LiveTls> tls() {
    return tls;
  }

  void start() {
    long millis = LiveTls.RELOAD_INTERVAL.toMillis();
    if (tls.isPresent()) {
      var _ = thread.scheduleWithFixedDelay(this::reload, millis, millis, TimeUnit.MILLISECONDS);
    }
  }

  /** Waits for a reload that has begun, as that may write to the disk. */
  @Override
  public void close() {
    thread.close();
  }

  private void reload() {
    try {
      tls.orElseThrow().reload();
    } catch (RuntimeException e) { // otherwise the reloads would end
      LOG.log(System.Logger.Level.WARNING, "the TLS files can't be reloaded", e);
    }
  }
}
