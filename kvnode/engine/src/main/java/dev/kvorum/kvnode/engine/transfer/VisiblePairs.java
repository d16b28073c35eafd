package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.KeyValue;
import java.util.Iterator;

/** Passes on pairs for a restore and refuses those with internal keys. */
record VisiblePairs(Iterator<KeyValue> pairs) implements Iterator<KeyValue> {

  @Override
  public boolean hasNext() {
    return pairs.hasNext();
  }

  @Override
  public KeyValue next() {
    KeyValue pair = pairs.next();
    LocalKeys.refuse(pair.key());
    return pair;
  }
}
