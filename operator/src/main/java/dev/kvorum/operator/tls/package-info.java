/**
 * The nodes' certificate: checks it, issues and renews it where the operator has the CA, publishes
 * the CAs for clients, and proves the operator to nodes with it.
 *
 * <p>It reads and writes Secrets by name, and never lists them. No message of this package contains
 * a key or any other part of a Secret's data. It runs on the reconcilers' threads.
 */
package dev.kvorum.operator.tls;
