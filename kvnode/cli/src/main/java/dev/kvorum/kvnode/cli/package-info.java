/**
 * {@code kv}: the command line.
 *
 * <p>{@link dev.kvorum.kvnode.cli.Kv#run} takes the arguments and returns the number of an {@link
 * dev.kvorum.kvnode.cli.shell.ExitCode}. Each verb is one small class that parses with picocli,
 * speaks to nodes over HTTP only (the module {@code client}), and prints to its {@link
 * dev.kvorum.kvnode.cli.shell.CommandEnvironment}. A failure is thrown as a {@link
 * dev.kvorum.kvnode.cli.shell.CommandFailedException}, which says what went wrong and what to do; a
 * stack trace is never shown. {@code cli.keys} reads and writes keys, {@code cli.admin} shows and
 * changes a cluster's nodes and shards, {@code cli.local} starts and watches a cluster of processes
 * on this machine, {@code cli.bench} measures one, {@code cli.bulk} writes many keys, {@code
 * cli.export} reads them, {@code cli.console} serves a browser.
 *
 * <p>A client verb imports nothing of the node: it is a client like any other, and starts fast.
 * {@code kv serve} and {@code kv local} reach the node through {@link
 * dev.kvorum.kvnode.cli.shell.NodeProgram}, which {@code Main} fills in.
 *
 * <p>Everything runs on the thread that calls {@code run}, except for the event loops of {@code
 * bench}, the connections of {@code import}, the requests of {@code console} and the hook that
 * stops a local cluster.
 */
package dev.kvorum.kvnode.cli;
