package dev.kvorum.kvnode.tls;

import java.time.Instant;
import java.util.Optional;

/**
 * The certificate that a node presents, for operators.
 *
 * @param serial in hexadecimal
 * @param notAfter the earliest end of the certificate and its CAs
 * @param caNotAfter the earliest end of its CAs, including the intermediate ones
 * @param problem why the files can't be used, while the node goes on with the former ones
 */
public record CertificateStatus(
    String serial, Instant notAfter, Instant caNotAfter, Optional<String> problem) {}
