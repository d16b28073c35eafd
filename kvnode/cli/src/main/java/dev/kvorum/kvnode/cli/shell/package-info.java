/**
 * Shared by all verbs: their environment, their failures, common options, and {@link
 * dev.kvorum.kvnode.cli.shell.NodeProgram}, through which they reach the node. Nothing here depends
 * on a verb.
 */
package dev.kvorum.kvnode.cli.shell;
