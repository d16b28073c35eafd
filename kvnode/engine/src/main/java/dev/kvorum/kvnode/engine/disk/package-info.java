/**
 * Shared code of the engines that keep files: names of replicas and of their files, the encoding of
 * keys, reference counts that keep an object open while it has readers, cursors that release their
 * resources, and messages for file errors.
 */
package dev.kvorum.kvnode.engine.disk;
