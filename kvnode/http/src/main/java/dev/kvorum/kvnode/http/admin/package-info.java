/**
 * The services of the admin port, and the health checks. Each parses its body, calls the cluster's
 * control, and writes the result as JSON, on the thread of its request.
 */
package dev.kvorum.kvnode.http.admin;
