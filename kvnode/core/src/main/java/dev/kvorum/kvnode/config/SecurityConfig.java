package dev.kvorum.kvnode.config;

import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.tls.TlsSettings;
import java.util.Optional;

/**
 * A node's settings for TLS and rights.
 *
 * @param tls empty if the node has none
 * @param clientsNeedTls whether the plain client port serves {@code /health} only
 * @param clientTlsPort HTTPS for clients, with TLS
 * @param adminTlsPort HTTPS for operators, with TLS
 */
public record SecurityConfig(
    Optional<TlsSettings> tls,
    boolean clientsNeedTls,
    int clientTlsPort,
    int adminTlsPort,
    AccessMode access) {}
