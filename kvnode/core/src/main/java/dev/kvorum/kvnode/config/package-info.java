/**
 * Reads a node's settings from flags, environment and file, and validates them before the node
 * starts.
 */
package dev.kvorum.kvnode.config;
