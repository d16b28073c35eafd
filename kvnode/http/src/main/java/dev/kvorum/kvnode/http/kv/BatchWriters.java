package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The checks that a batch with a writer passes before its first line is carried out. */
record BatchWriters(KeyValueStore store, Supplier<Optional<ClusterState>> cluster) {

  /**
   * Why a keyspace takes no writer. Clients then send the batch without one, so the status of the
   * whole request has to say it. The reason can't arise later: a keyspace keeps its mode.
   */
  Optional<Outcome.Refusal> refusal(String keyspace) {
    if (cluster.get().isEmpty()) {
      return Optional.of(new Outcome.NotAMember());
    }
    return store.isLeaderless(keyspace)
        ? Optional.of(new Outcome.NeedsRaft(keyspace))
        : Optional.empty();
  }

  /**
   * A shard knows a repeated line by its content. So it would take a second, equal line for a
   * repeat, and each try of a condition with several ETags for a new line.
   */
  static void requireRepeatable(List<BatchLine> lines, BatchBody body) {
    Set<HashedKey> keys = HashSet.newHashSet(lines.size());
    for (int i = 0; i < lines.size(); i++) {
      BatchLine line = lines.get(i);
      if (!keys.add(new HashedKey(line.key()))) {
        throw body.refusal(
            ProblemType.BAD_BODY,
            i,
            "An earlier line has the same key. With a writer, each line needs a key of its own.");
      }
      if (line instanceof BatchLine.Write && line.preconditions().needsSeveralTries()) {
        throw body.refusal(
            ProblemType.BAD_BODY,
            i,
            "With a writer, ifMatch takes one ETag or *, and ifNoneMatch takes *.");
      }
    }
  }
}
