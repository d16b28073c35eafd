/**
 * Makes and keeps the users for which there are resources, by requests to the nodes of their
 * cluster, and writes a token of each into a Secret. A token goes nowhere else: status, log and
 * Events name its id.
 */
package dev.kvorum.operator.user;
