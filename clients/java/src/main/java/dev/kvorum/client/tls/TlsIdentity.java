package dev.kvorum.client.tls;

import dev.kvorum.client.tls.TlsFileException.Defect;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A certificate with its key. It is presented in every handshake, also if it has expired or the
 * other side names other CAs: that side then says what is wrong with it.
 */
public final class TlsIdentity extends X509ExtendedKeyManager {

  private static final String ALIAS = "only";

  private final PrivateKey key;
  private final List<X509Certificate> chain;

  private TlsIdentity(PrivateKey key, List<X509Certificate> chain) {
    this.key = key;
    this.chain = chain;
  }

  /** The file may have its certificates in any order: the key selects the one to present. */
  public static TlsIdentity of(PemFile certificateFile, PemFile keyFile) throws TlsFileException {
    List<X509Certificate> all = certificateFile.certificates();
    boolean isKeyIntact = false;
    boolean hasRefusedKind = false;
    for (X509Certificate certificate : all) {
      PublicKey publicKey = certificate.getPublicKey();
      if (!PrivateKeys.isAcceptedKind(publicKey)) {
        hasRefusedKind = true;
        continue;
      }
      try {
        PrivateKey key = keyFile.privateKey(publicKey);
        isKeyIntact = true;
        if (PrivateKeys.arePair(key, publicKey)) {
          return new TlsIdentity(key, chainOf(certificate, all));
        }
      } catch (GeneralSecurityException e) {
        // The key may be of another kind than this certificate's. It is refused below if none fits.
      }
    }
    if (hasRefusedKind) {
      throw new TlsFileException(
          certificateFile.path(),
          Defect.KEY_REFUSED,
          "has a key that clients refuse: use RSA from 2048 bits on, EC with P-256, P-384 or P-521,"
              + " or Ed25519. An RSA-PSS key must allow the parameters of TLS 1.3");
    }
    String mismatch = "is not the key of any certificate in " + certificateFile.path();
    throw isKeyIntact
        ? new TlsFileException(keyFile.path(), Defect.KEY_MISMATCH, mismatch)
        : new TlsFileException(
            keyFile.path(), Defect.KEY_UNDECODABLE, "is damaged, or " + mismatch);
  }

  /** Certificates other than the leaf's issuers come last: a client may need them. */
  private static List<X509Certificate> chainOf(X509Certificate leaf, List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>(withIssuers(leaf, all));
    List<X509Certificate> rest = new ArrayList<>(all);
    chain.forEach(rest::remove);
    chain.addAll(rest);
    return List.copyOf(chain);
  }

  /** Each certificate is followed by its issuer. */
  private static List<X509Certificate> withIssuers(
      X509Certificate leaf, List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>();
    List<X509Certificate> rest = new ArrayList<>(all);
    for (var next = Optional.of(leaf); next.isPresent(); ) {
      chain.add(next.get());
      rest.remove(next.get());
      Principal issuer = next.get().getIssuerX500Principal();
      next = rest.stream().filter(ca -> ca.getSubjectX500Principal().equals(issuer)).findFirst();
    }
    return chain;
  }

  /** The certificate, then those of its intermediate CAs. */
  public List<X509Certificate> chain() {
    return chain;
  }

  /** The chain without duplicates and unrelated certificates, which a key store refuses. */
  public List<X509Certificate> issuerChain() {
    return withIssuers(certificate(), chain.stream().distinct().toList());
  }

  public PrivateKey key() {
    return key;
  }

  public X509Certificate certificate() {
    return chain.get(0);
  }

  public boolean isValidAt(Instant now) {
    return NodeTrust.isValidAt(certificate(), now);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return chain.toArray(X509Certificate[]::new);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return aliasFor(keyTypes);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    return aliasFor(keyType);
  }

  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return aliasFor(keyTypes);
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return aliasFor(keyType);
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  private @Nullable String aliasFor(String... keyTypes) {
    return Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
  }
}
