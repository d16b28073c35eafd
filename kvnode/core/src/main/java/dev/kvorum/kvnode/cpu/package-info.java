/** How a node's threads share the processors. It depends on no other package. */
package dev.kvorum.kvnode.cpu;
