/**
 * What the operating system gives to a node: open files, threads and ports. {@code ProcessLimits}
 * divides the first two, so that connections can't take what the node needs for itself.
 *
 * <p>A node must never report that it is ready after it has lost a thread that it needs. So a
 * thread that lasts either comes from {@code NodeThreads}, or it runs an {@code EssentialTask},
 * whose failure ends the process, or a {@code RestartingTask}, which has no state to lose. A thread
 * that the node can do without for a moment is started by {@code OptionalThreads}.
 */
package dev.kvorum.kvnode.system;
