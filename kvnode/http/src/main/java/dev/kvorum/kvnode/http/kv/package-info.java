/**
 * The services for keys: single requests, batches, scans and watches. Each runs on the thread of
 * its request; a batch starts further virtual threads for its lines.
 */
package dev.kvorum.kvnode.http.kv;
