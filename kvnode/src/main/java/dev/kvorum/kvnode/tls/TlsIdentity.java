package dev.kvorum.kvnode.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A certificate with its key. It is presented in every handshake, also if it has expired or the
 * other side names other CAs: that side then says what is wrong with it.
 */
final class TlsIdentity extends X509ExtendedKeyManager {

  private static final String ALIAS = "only";

  private final PrivateKey key;
  private final List<X509Certificate> chain;

  private TlsIdentity(PrivateKey key, List<X509Certificate> chain) {
    this.key = key;
    this.chain = chain;
  }

  static TlsIdentity of(PemFile certificateFile, PemFile keyFile) throws TlsFileException {
    List<X509Certificate> chain = certificateFile.certificates();
    PublicKey publicKey = chain.getFirst().getPublicKey();
    if (!PrivateKeys.isAcceptedKind(publicKey)) {
      throw new TlsFileException(
          certificateFile.path(),
          "has a key that clients refuse: use RSA from 2048 bits on, EC with P-256, P-384 or P-521,"
              + " or Ed25519");
    }
    String mismatch = "is not the key of the first certificate in " + certificateFile.path();
    try {
      PrivateKey key = keyFile.privateKey(publicKey);
      if (PrivateKeys.arePair(key, publicKey)) {
        return new TlsIdentity(key, chain);
      }
    } catch (GeneralSecurityException e) {
      throw new TlsFileException(keyFile.path(), "is damaged, or " + mismatch);
    }
    throw new TlsFileException(keyFile.path(), mismatch);
  }

  /** The certificate, then those of its intermediate CAs. */
  List<X509Certificate> chain() {
    return chain;
  }

  X509Certificate certificate() {
    return chain.getFirst();
  }

  boolean isValidAt(Instant now) {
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
