package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyValue;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The engine that keys are transferred from, with a test for the transferred pairs.
 *
 * <p>During the transfer these pairs must not change, and the engine must not be restored, closed
 * or dropped. Everything else is allowed: its other pairs may change, it may be flushed, and it may
 * receive keys from a third engine itself.
 *
 * @param isTransferred whether a pair is transferred; called often and by any thread
 */
public record SourceEngine(Engine engine, Predicate<KeyValue> isTransferred) {

  Optional<byte[]> get(byte[] key) {
    return engine.get(key).filter(value -> isTransferred.test(new KeyValue(key, value)));
  }
}
