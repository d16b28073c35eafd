package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.KeyValue;
import java.util.List;

/** Fills a new table. Its directory is marked void until the table is complete. */
public interface TableBuilder extends AutoCloseable {

  /** Adds pairs in key order, all above those added before. */
  void add(List<KeyValue> pairs);

  /** Makes the table durable, including the entries of its directory. */
  void complete(AppliedPosition appliedPosition);

  @Override
  void close();
}
