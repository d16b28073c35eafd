package dev.kvorum.kvnode.cli.bench;

import java.util.Optional;

/** The requests that a connection is to send. */
@FunctionalInterface
interface RequestSource {

  /** Called when the last one has ended; empty when there are no more. */
  Optional<BenchRequest> next();
}
