/**
 * {@code kv bench}: measures throughput and latency.
 *
 * <p>A {@link dev.kvorum.kvnode.cli.bench.BenchPlan} goes in. A {@link
 * dev.kvorum.kvnode.cli.bench.BenchRun} spreads its connections over a few threads, each with a
 * {@link dev.kvorum.kvnode.cli.bench.EventLoop} over non-blocking sockets: client and servers often
 * share a machine, and the servers lack the processor time that the client uses. A {@link
 * dev.kvorum.kvnode.cli.bench.BenchConnection} is one connection; it takes its requests from a
 * {@link dev.kvorum.kvnode.cli.bench.RequestSource}, which is {@link
 * dev.kvorum.kvnode.cli.bench.UniformRequests} at some {@link
 * dev.kvorum.kvnode.cli.bench.RequestSchedule} or a {@link
 * dev.kvorum.kvnode.cli.bench.SequentialFill}. All connections record into one {@link
 * dev.kvorum.kvnode.cli.bench.BenchStats}. The thread that called prints the progress and then the
 * {@link dev.kvorum.kvnode.cli.bench.BenchReport}. No request is ever repeated: failures are
 * counted by kind.
 */
package dev.kvorum.kvnode.cli.bench;
