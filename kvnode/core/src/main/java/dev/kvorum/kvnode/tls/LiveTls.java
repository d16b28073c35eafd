package dev.kvorum.kvnode.tls;

import dev.kvorum.client.tls.NodeTrust;
import dev.kvorum.client.tls.TlsFileException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;

/**
 * The TLS of a running node, which follows its files. New connections use what is current; open
 * ones go on. One thread reloads, and any thread may call the rest.
 */
public final class LiveTls {

  /** Between two calls of {@link #reload}. */
  public static final Duration RELOAD_INTERVAL = Duration.ofSeconds(10);

  private static final System.Logger LOG = System.getLogger(LiveTls.class.getName());

  private final TlsSettings settings;
  private final TrustedCaFile caFile;
  private final InstantSource clock;
  private final CertificateLog log = new CertificateLog();

  private KeyFiles.Content lastUsable;
  private List<TrustedCa> stored = List.of();
  private volatile CertificateRotation rotation;
  private volatile TlsContexts contexts;
  private volatile Optional<String> problem = Optional.empty();

  /**
   * @throws TlsFileException if the files can't be used
   */
  public LiveTls(TlsSettings settings, TrustedCaFile caFile, InstantSource clock)
      throws TlsFileException {
    this.settings = settings;
    this.caFile = caFile;
    this.clock = clock;
    lastUsable = settings.files().read();
    NodeCertificates files = NodeCertificates.of(lastUsable, settings.name());
    rotation = CertificateRotation.start(settings, files, remembered(caFile), clock.instant());
    contexts = TlsContexts.of(files.identity(), rotation.trust());
    log.update(rotation, clock.instant());
    store();
  }

  /** Takes over the files if they have changed and can be used, and goes on with a rotation. */
  public void reload() {
    Instant now = clock.instant();
    CertificateRotation next = rotation.next(usableFiles(now), now);
    if (!next.presented().equals(rotation.presented()) || !next.trust().equals(rotation.trust())) {
      contexts = TlsContexts.of(next.presented().identity(), next.trust());
    }
    rotation = next;
    log.update(next, now);
    store();
  }

  public TlsSettings.Mode mode() {
    return settings.mode();
  }

  /** For a connection to another node. */
  public SSLEngine dialPeer() {
    return contexts.dialPeer();
  }

  /** For a connection from another node. */
  public SSLEngine acceptPeer() {
    return contexts.acceptPeer();
  }

  /**
   * For a connection to the client port. Its certificate counts only after {@link #checkClient}.
   */
  public SSLEngine acceptClient() {
    return contexts.acceptClient();
  }

  /** The same for the admin port, which has TLS 1.3 only. */
  public SSLEngine acceptAdmin() {
    return contexts.acceptAdmin();
  }

  /** Checks that a client has presented the nodes' own certificate, and that it is valid now. */
  public void checkClient(List<X509Certificate> chain) throws CertificateException {
    contexts.trust().checkValid(chain, clock.instant());
  }

  public CertificateStatus status() {
    NodeCertificates presented = rotation.presented();
    return new CertificateStatus(
        CertificateLog.serial(presented.identity().certificate()),
        presented.path().end(),
        presented.path().caEnd(),
        problem);
  }

  private NodeCertificates usableFiles(Instant now) {
    try {
      KeyFiles.Content content = settings.files().read();
      NodeCertificates files = content.equals(lastUsable) ? rotation.newest() : check(content, now);
      lastUsable = content;
      problem.ifPresent(_ -> LOG.log(Level.INFO, "the TLS files can be used again"));
      problem = Optional.empty();
      return files;
    } catch (TlsFileException e) {
      if (!problem.equals(Optional.of(e.getMessage()))) {
        LOG.log(Level.WARNING, "the node keeps its certificate and CAs: " + e.getMessage());
      }
      problem = Optional.of(e.getMessage());
      return rotation.newest();
    }
  }

  /** If neither certificate is valid, the clock may be wrong: then the newer one is taken. */
  private NodeCertificates check(KeyFiles.Content content, Instant now) throws TlsFileException {
    NodeCertificates files = NodeCertificates.of(content, settings.name());
    if (!isValidAt(files, now) && isValidAt(rotation.presented(), now)) {
      X509Certificate invalid = files.weakestAt(now);
      throw new TlsFileException(
          content.certificate().path(),
          "has a %s that %s".formatted(files.nameOf(invalid), NodeTrust.whyInvalid(invalid, now)));
    }
    return files;
  }

  private boolean isValidAt(NodeCertificates files, Instant now) {
    return files.identity().isValidAt(now)
        && new NodeTrust(files.cas(), settings.name()).hasPathAt(files.identity().chain(), now);
  }

  private static List<TrustedCa> remembered(TrustedCaFile caFile) {
    try {
      return caFile.read();
    } catch (IOException e) {
      LOG.log(Level.WARNING, "the node trusts no replaced CA: " + e.getMessage());
      return List.of();
    }
  }

  /** The next reload tries again, so that a full disk stops no rotation. */
  private void store() {
    List<TrustedCa> trusted = rotation.trusted();
    try {
      if (!trusted.equals(stored)) {
        caFile.write(trusted);
        stored = trusted;
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "the trusted CAs can't be stored for a restart: " + e.getMessage());
    }
  }
}
