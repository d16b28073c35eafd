/**
 * {@code kv export}: reads a range by pages, or from a cut ({@code cli.backup}), and writes a file
 * ({@code cli.format}), on the calling thread.
 */
package dev.kvorum.kvnode.cli.export;
