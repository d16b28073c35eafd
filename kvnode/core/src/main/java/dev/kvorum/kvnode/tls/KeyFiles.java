package dev.kvorum.kvnode.tls;

import dev.kvorum.client.tls.PemFile;
import dev.kvorum.client.tls.TlsFileException;
import java.nio.file.Path;

/**
 * The three files of a node's TLS, in PEM.
 *
 * @param certificate the node's, then those of intermediate CAs
 * @param ca one or more CAs
 */
public record KeyFiles(Path certificate, Path key, Path ca) {

  /** The bytes are compared, as kubelet swaps links, which file watches miss. */
  record Content(PemFile certificate, PemFile key, PemFile ca) {}

  Content read() throws TlsFileException {
    return new Content(PemFile.read(certificate), PemFile.read(key), PemFile.read(ca));
  }
}
