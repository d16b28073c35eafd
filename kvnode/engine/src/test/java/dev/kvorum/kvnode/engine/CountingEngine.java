package dev.kvorum.kvnode.engine;

import java.util.Optional;

/** Counts the gets that reach an engine. */
final class CountingEngine extends DelegatingEngine {

  int gets;

  CountingEngine(Engine engine) {
    super(engine);
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    gets++;
    return super.get(key);
  }
}
