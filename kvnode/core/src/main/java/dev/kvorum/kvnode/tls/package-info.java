/**
 * Certificates and TLS, for {@code peer}, {@code http} and the command line.
 *
 * <p>{@link dev.kvorum.kvnode.tls.LiveTls} reads a node's {@link dev.kvorum.kvnode.tls.KeyFiles} at
 * intervals. {@code NodeCertificates} checks the three files together, {@code CertificateRotation}
 * decides which certificate the node presents and which CAs it trusts, and {@code NodeTrust} judges
 * the certificates of others. {@link dev.kvorum.kvnode.tls.TlsChannel} encrypts one connection. All
 * cryptography is the JDK's.
 *
 * <p>It has no thread of its own: the node calls {@code LiveTls.reload}, and a channel runs on the
 * threads of its connection.
 */
@NullMarked
package dev.kvorum.kvnode.tls;

import org.jspecify.annotations.NullMarked;
