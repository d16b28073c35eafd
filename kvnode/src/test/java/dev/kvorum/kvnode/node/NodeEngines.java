package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineKind;
import java.io.IOException;
import java.nio.file.Path;

/** Opens engines as a node does, for tests in other packages. */
public final class NodeEngines implements AutoCloseable {
  private static final long CACHE_BYTES = 8 << 20;

  private final Engines engines;
  private final EngineKind kind;
  private long replicas;

  public NodeEngines(Path data, EngineKind kind) throws IOException {
    engines = new Engines(data, CACHE_BYTES, CACHE_BYTES, new NodeThreads());
    this.kind = kind;
  }

  /** The empty engine of one more replica. */
  public Engine next() {
    return engines.open(kind, ++replicas);
  }

  @Override
  public void close() {
    engines.close();
  }
}
