/**
 * Reads certificates and keys in PEM, checks the certificates of nodes, and issues new ones.
 * Clients, nodes and the operator share it. This package is internal: its API may change.
 *
 * <p>All cryptography is the JDK's. It has no thread of its own.
 */
package dev.kvorum.client.tls;
