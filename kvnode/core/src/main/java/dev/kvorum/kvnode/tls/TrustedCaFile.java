package dev.kvorum.kvnode.tls;

import dev.kvorum.client.tls.PemFile;
import dev.kvorum.kvnode.log.AtomicFile;
import dev.kvorum.kvnode.log.Disk;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * {@code trusted-cas}, in the data directory: the CAs that a node trusts, so that it still trusts a
 * replaced one after a restart. Each line has the time of the replacement or {@code current}, a
 * blank, and the certificate in base64.
 */
public final class TrustedCaFile {

  private static final String NAME = "trusted-cas";
  private static final String CURRENT = "current";

  private final AtomicFile file;

  public TrustedCaFile(Disk disk) {
    file = new AtomicFile(disk, NAME);
  }

  /** For a node without TLS: a CA of long ago must not be trusted when TLS is turned on again. */
  public void delete() throws IOException {
    file.disk().delete(NAME);
  }

  List<TrustedCa> read() throws IOException {
    List<TrustedCa> all = new ArrayList<>();
    for (String line : file.read().orElse("").lines().toList()) {
      try {
        String time = line.substring(0, line.indexOf(' '));
        all.add(
            new TrustedCa(
                PemFile.certificate(Base64.getDecoder().decode(line.substring(time.length() + 1))),
                Instant.EPOCH,
                time.equals(CURRENT) ? Optional.empty() : Optional.of(Instant.parse(time))));
      } catch (CertificateException
          | DateTimeException
          | IllegalArgumentException
          | IndexOutOfBoundsException e) {
        throw new IOException("line %d of %s is damaged".formatted(all.size() + 1, NAME), e);
      }
    }
    return all;
  }

  void write(List<TrustedCa> trusted) throws IOException {
    var text = new StringBuilder();
    for (TrustedCa ca : trusted) {
      try {
        text.append(ca.replacedAt().map(Instant::toString).orElse(CURRENT))
            .append(' ')
            .append(Base64.getEncoder().encodeToString(ca.certificate().getEncoded()))
            .append('\n');
      } catch (CertificateException e) {
        throw new IOException("a CA can't be encoded", e);
      }
    }
    file.replace(text.toString());
  }
}
