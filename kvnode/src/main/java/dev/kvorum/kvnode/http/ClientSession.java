package dev.kvorum.kvnode.http;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The credentials of one connection. For the connection's thread. */
final class ClientSession {

  private final Supplier<List<X509Certificate>> certificates;
  private Optional<Authenticator.Remembered> remembered = Optional.empty();

  ClientSession(Supplier<List<X509Certificate>> certificates) {
    this.certificates = certificates;
  }

  /** The client's certificate chain, not verified. */
  List<X509Certificate> certificates() {
    return certificates.get();
  }

  Optional<Authenticator.Remembered> remembered() {
    return remembered;
  }

  void remember(Authenticator.Remembered last) {
    remembered = Optional.of(last);
  }
}
