package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.log.Dependency;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The engine of a parent or a donor, as the replica that takes over its keys reads it. Each read
 * proves afterwards that the source still had all these keys. {@link Dependencies} should ensure
 * that. But if a bug gets past the records, a key that was swept must not pass for one that a
 * client has deleted.
 */
final class CheckedSource extends DelegatingEngine {
  private final LocalReplica source;
  private final Dependency dependency;
  private final Consumer<EngineException> stopReader;

  CheckedSource(LocalReplica source, Dependency dependency, Consumer<EngineException> stopReader) {
    super(source.engine());
    this.source = source;
    this.dependency = dependency;
    this.stopReader = stopReader;
  }

  static EngineException keysAreLost(long source) {
    return new EngineException(
        EngineException.Reason.DAMAGED,
        "replica %d, from which it takes over keys, has lost them".formatted(source));
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    Optional<byte[]> found = super.get(key);
    if (!hasAllKeys()) {
      throw damage();
    }
    return found;
  }

  /** A view keeps the keys that the engine had when it was taken. */
  @Override
  public View view() {
    View view = super.view();
    if (!hasAllKeys()) {
      view.close();
      throw damage();
    }
    return view;
  }

  /** A donor has its keys for as long as it is frozen. Its state is unknown while it changes. */
  private boolean hasAllKeys() {
    return dependency.isOnParent()
        ? source.engine().sweeper().hasOrphanedPairsOf(dependency.sourceIndex())
        : source.hasKeysOf(dependency.sourceIndex()).orElse(true);
  }

  private EngineException damage() {
    EngineException damage = keysAreLost(dependency.source());
    stopReader.accept(damage);
    return damage;
  }
}
