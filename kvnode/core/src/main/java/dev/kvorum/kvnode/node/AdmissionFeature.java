package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.admission.AdmittingStore;

/** Admits the reads and writes of clients. */
record AdmissionFeature(AdmittingStore store) implements NodeFeature {

  @Override
  public void tick(long now) {
    store.tick(now);
  }
}
