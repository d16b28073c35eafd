/**
 * Reads certificates and keys in PEM, and checks the certificates of nodes. Clients and nodes share
 * it. This package is internal: its API may change.
 *
 * <p>All cryptography is the JDK's. It has no thread of its own.
 */
package dev.kvorum.client.tls;
