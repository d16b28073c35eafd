/**
 * Shares what requests wait for or fill among users and keyspaces; {@link
 * dev.kvorum.kvnode.fair.FairPool} has the rules. Any thread may use it. It starts no thread, and
 * knows nothing of HTTP or of other nodes.
 */
package dev.kvorum.kvnode.fair;
