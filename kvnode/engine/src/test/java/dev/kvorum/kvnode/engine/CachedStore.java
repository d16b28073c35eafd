package dev.kvorum.kvnode.engine;

import dev.kvorum.kvnode.engine.gaps.GapSkippingEngine;
import java.util.Set;

/** Wraps each engine of another store with a row cache, a key filter and gaps. */
record CachedStore(EngineStore behind, long cacheBytesMax) implements EngineStore {

  @Override
  public Engine open(long replica) {
    var gaps = new GapSkippingEngine(behind.open(replica), MemoryShare.of(cacheBytesMax));
    var newKeys = new NewKeysEngine(gaps, MemoryShare.of(cacheBytesMax).remainder(), _ -> true);
    return new CachedEngine(newKeys, cacheBytesMax);
  }

  @Override
  public Set<Long> replicas() {
    return behind.replicas();
  }

  @Override
  public void drop(long replica) {
    behind.drop(replica);
  }

  @Override
  public void close() {
    behind.close();
  }
}
