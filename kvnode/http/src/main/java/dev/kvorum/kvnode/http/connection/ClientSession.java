package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.access.Authentication;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The credentials of one connection. For the connection's thread. */
public final class ClientSession {

  /**
   * A connection's last verified credential, so that its next request costs a comparison.
   *
   * @param header the value of {@code Authorization}; empty for a certificate
   */
  public record Remembered(byte[] header, long revision, Authentication.Proven proven) {}

  private final Supplier<List<X509Certificate>> certificates;
  private Optional<Remembered> remembered = Optional.empty();

  public ClientSession(Supplier<List<X509Certificate>> certificates) {
    this.certificates = certificates;
  }

  /** The client's certificate chain, not verified. */
  public List<X509Certificate> certificates() {
    return certificates.get();
  }

  public Optional<Remembered> remembered() {
    return remembered;
  }

  public void remember(Remembered last) {
    remembered = Optional.of(last);
  }
}
