package dev.kvorum.kvnode.cli.backup.s3;

import dev.kvorum.client.tls.PemFile;
import dev.kvorum.client.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The CAs of {@code AWS_CA_BUNDLE}. They are trusted in addition to those of the Java runtime, so a
 * file that can't be read matters only when a certificate is refused, and is reported then.
 *
 * @param advice for a certificate of an unknown CA
 */
record CaBundle(List<X509Certificate> cas, String advice) {

  static CaBundle of(S3Variables variables) {
    Optional<Path> file = variables.first("AWS_CA_BUNDLE").map(Path::of);
    if (file.isEmpty()) {
      return new CaBundle(List.of(), "set AWS_CA_BUNDLE to a PEM file with that CA");
    }
    try {
      return new CaBundle(
          PemFile.read(file.get()).certificates(), "add it to AWS_CA_BUNDLE, " + file.get());
    } catch (TlsFileException e) {
      return new CaBundle(List.of(), "AWS_CA_BUNDLE can't be used: " + e.getMessage());
    }
  }

  TrustManager[] trustManagers() {
    try {
      var factory = TrustManagerFactory.getInstance("PKIX");
      factory.init((KeyStore) null);
      List<X509Certificate> all = new ArrayList<>(cas);
      all.addAll(List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()));
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (X509Certificate ca : all) {
        store.setCertificateEntry("ca" + store.size(), ca);
      }
      factory.init(store);
      return factory.getTrustManagers();
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("the trusted CAs can't be loaded: " + e.getMessage(), e);
    }
  }
}
