/**
 * A client's connection, before and below Helidon. It runs on the connection's virtual thread; one
 * more thread for each port closes stalled connections.
 *
 * <p>Most of it works around gaps in Helidon. After an upgrade of Helidon, a workaround can go if
 * its test passes without it:
 *
 * <ul>
 *   <li>Helidon refuses HTTP/1.0: {@code RequestLine}, {@code Http10Test}.
 *   <li>It loses bytes outside ASCII in a request line, and takes no absolute URL: {@code
 *       RequestLine}, {@code RequestStreamTest}.
 *   <li>It accepts malformed chunks: {@code ChunkDecoder} and {@code BodyFraming}, {@code
 *       ChunkedBodiesTest}.
 *   <li>It adds {@code Content-Length} to responses that must have none: {@code
 *       ContentLengthFilter}, {@code ContentLengthTest}.
 *   <li>Its reader keeps all received bytes linked, so that young collections can't free them:
 *       {@code RenewingReader}, {@code RenewingReaderTest}.
 *   <li>Its sockets have no timeout: {@code TrackedContext} and {@code ClientStallTimer}, {@code
 *       StalledClientsTest}.
 *   <li>At a stop it interrupts requests that have begun: {@code TrackedConnection}, {@code
 *       DrainTest}.
 *   <li>Its TLS asks DNS for each client's name, and doesn't say why a handshake failed: {@code
 *       TlsClientSocket}, {@code TlsPortsTest}.
 * </ul>
 */
package dev.kvorum.kvnode.http.connection;
