package dev.kvorum.kvnode.tls;

import java.time.Duration;

/**
 * The settings of a node that uses TLS.
 *
 * @param name the DNS name that the certificates of all nodes have
 * @param newCaDelay how long a node trusts a new CA before it presents a certificate of it
 * @param oldCaTrust how long a node trusts a CA that its file no longer names
 */
public record TlsSettings(
    Mode mode, KeyFiles files, String name, Duration newCaDelay, Duration oldCaTrust) {

  /** Whether nodes may also talk without TLS. */
  public enum Mode {
    /** They may, with a node that doesn't speak TLS. */
    PREFERRED,
    REQUIRED
  }
}
