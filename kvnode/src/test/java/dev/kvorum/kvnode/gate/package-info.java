/** Tests of the scripts {@code .ci/run} and {@code .ci/full}, which run all other tests. */
package dev.kvorum.kvnode.gate;
