package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.HashRange;
import java.util.List;

/**
 * A keyspace as the map shows it.
 *
 * @param id of this keyspace only, in all clusters; a name may be used again
 * @param shards the ranges of its shards, in order
 */
public record KeyspaceLayout(long id, List<HashRange> shards) {
  public KeyspaceLayout {
    shards = List.copyOf(shards);
  }
}
