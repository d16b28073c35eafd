package dev.kvorum.kvnode.tls;

import dev.kvorum.client.tls.PemFile;
import dev.kvorum.kvnode.log.RealDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A CA that issues good and bad certificates. */
public final class TestCa {

  public static final String NAME = "demo-peers.test.svc";

  private static final AtomicLong SERIALS = new AtomicLong(0x1000);
  private static final Duration YEAR = Duration.ofDays(365);

  private final X500Name subject;
  private final KeyPair keys;
  private final X509Certificate certificate;

  /** The PEM of this CA and of those above it, without the root. */
  private final String intermediates;

  /** A certificate with its chain, and its key. */
  public record Issued(X509Certificate certificate, String chainPem, KeyPair keys) {

    public String keyPem() {
      return PemFile.encode("PRIVATE KEY", keys.getPrivate().getEncoded());
    }
  }

  public TestCa(String name) {
    this(name, Instant.now().plus(YEAR.multipliedBy(9)));
  }

  public TestCa(String name, Instant notAfter) {
    this(new X500Name("CN=" + name), keys("EC"), Optional.empty(), notAfter);
  }

  private TestCa(X500Name subject, KeyPair keys, Optional<TestCa> parent, Instant notAfter) {
    this.subject = subject;
    this.keys = keys;
    TestCa signer = parent.orElse(this);
    var builder = signer.builder(subject, keys, Instant.now().minus(YEAR), notAfter);
    try {
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    certificate = signer.sign(builder);
    intermediates = parent.map(above -> pem() + above.intermediates).orElse("");
  }

  public TestCa intermediate(String name) {
    return intermediate(name, Instant.now().plus(YEAR.multipliedBy(9)));
  }

  public TestCa intermediate(String name, Instant notAfter) {
    return new TestCa(new X500Name("CN=" + name), keys("EC"), Optional.of(this), notAfter);
  }

  /** Another certificate for the name and the key of an intermediate CA. */
  public TestCa reissue(TestCa intermediate, Instant notAfter) {
    return new TestCa(intermediate.subject, intermediate.keys, Optional.of(this), notAfter);
  }

  public X509Certificate certificate() {
    return certificate;
  }

  public String pem() {
    return pem(certificate);
  }

  /** A node's certificate that is valid for a year. */
  public Issued issue() {
    return issue(NAME);
  }

  public Issued issue(String name) {
    return issue(name, keys("EC"), Instant.now().plus(YEAR), bothUsages());
  }

  public Issued issueUntil(Instant notAfter) {
    return issue(NAME, keys("EC"), notAfter, bothUsages());
  }

  public Issued issue(String name, KeyPair pair, Instant notAfter, List<KeyPurposeId> usages) {
    Instant notBefore = notAfter.minus(YEAR).minus(Duration.ofHours(1));
    var builder = builder(new X500Name("CN=node"), pair, notBefore, notAfter);
    GeneralName[] names = {
      new GeneralName(GeneralName.dNSName, name),
      new GeneralName(GeneralName.iPAddress, "127.0.0.1")
    };
    try {
      builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(usages.toArray(KeyPurposeId[]::new)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    X509Certificate issued = sign(builder);
    return new Issued(issued, pem(issued) + intermediates, pair);
  }

  public static List<KeyPurposeId> bothUsages() {
    return List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
  }

  /** Writes a node's three files into a directory, with this CA. */
  public KeyFiles write(Path directory, Issued issued) {
    return write(directory, issued.chainPem(), issued.keyPem(), pem());
  }

  public static KeyFiles write(Path directory, String certificate, String key, String ca) {
    return new KeyFiles(
        replace(directory.resolve("tls.crt"), certificate),
        replace(directory.resolve("tls.key"), key),
        replace(directory.resolve("ca.crt"), ca));
  }

  public static TlsSettings settings(TlsSettings.Mode mode, KeyFiles files) {
    return new TlsSettings(mode, files, NAME, Duration.ofMinutes(10), Duration.ofHours(24));
  }

  /** The TLS of a node whose data directory is that of its files. */
  public static LiveTls live(TlsSettings.Mode mode, KeyFiles files, InstantSource clock)
      throws IOException {
    var cas = new TrustedCaFile(new RealDisk(files.ca().getParent()));
    return new LiveTls(settings(mode, files), cas, clock);
  }

  public LiveTls live(TlsSettings.Mode mode, Path directory, Issued issued) {
    try {
      return live(mode, write(directory, issued), InstantSource.system());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static KeyPair keys(String algorithm) {
    try {
      var generator = KeyPairGenerator.getInstance(algorithm);
      if (algorithm.equals("EC")) {
        generator.initialize(new ECGenParameterSpec("secp256r1"));
      } else if (algorithm.startsWith("RSA")) {
        generator.initialize(2048);
      }
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Path replace(Path file, String text) {
    try {
      Files.createDirectories(file.getParent());
      Path next = Files.writeString(file.resolveSibling("next"), text);
      return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private X509v3CertificateBuilder builder(X500Name of, KeyPair pair, Instant from, Instant to) {
    var serial = BigInteger.valueOf(SERIALS.incrementAndGet());
    return new JcaX509v3CertificateBuilder(
        subject, serial, Date.from(from), Date.from(to), of, pair.getPublic());
  }

  private X509Certificate sign(X509v3CertificateBuilder builder) {
    try {
      var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
      return PemFile.certificate(builder.build(signer).getEncoded());
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String pem(X509Certificate certificate) {
    try {
      return PemFile.encode("CERTIFICATE", certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
