/**
 * Loads on the Java client, which the scripts in {@code bench/scripts} run. They use only the
 * client's public API, and find the cluster by the environment variables of {@code kv}.
 */
package dev.kvorum.bench;
