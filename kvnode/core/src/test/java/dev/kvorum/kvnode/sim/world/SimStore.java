package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineStore;
import java.util.Optional;
import java.util.Set;

/** A real store whose engines have the node's {@link EngineDamage}. */
record SimStore(EngineStore real, EngineDamage damage, boolean mayStop) implements EngineStore {
  @Override
  public Engine open(long replica) {
    damage.beforeOpen(replica);
    return real.open(replica);
  }

  @Override
  public Set<Long> replicas() {
    return real.replicas();
  }

  @Override
  public void drop(long replica) {
    real.drop(replica);
    damage.mend(replica);
  }

  @Override
  public Optional<Set<Long>> failure() {
    return damage.stoppedBy().filter(_ -> mayStop).map(Set::of);
  }

  @Override
  public boolean isInUse() {
    return real.isInUse();
  }

  @Override
  public void close() {
    damage.storeClosed();
    real.close();
  }
}
