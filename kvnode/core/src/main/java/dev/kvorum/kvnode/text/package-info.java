/**
 * Reads and writes the text that settings, HTTP and the command line share: sizes, TTLs, paths,
 * base64 and lines of JSON. It uses no other package of the node, and has no thread.
 */
package dev.kvorum.kvnode.text;
