/**
 * Floods and a quiet user, for {@code FloodProcessTest} and {@code bench/run flood}. It uses only
 * the JDK, as the benchmark runs it from source.
 */
package dev.kvorum.kvnode.flood;
