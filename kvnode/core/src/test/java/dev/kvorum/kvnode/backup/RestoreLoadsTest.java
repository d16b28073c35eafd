package dev.kvorum.kvnode.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FormedCluster;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreLoadsTest {

  private final RestoreLoads loads = new RestoreLoads();
  private final ClusterState state = FormedCluster.of(1, 1, 1);
  private final Keyspace keyspace = state.keyspaces().getFirst();

  @Test
  void theProgressThatAClientTellsNeverFalls() {
    loads.loaded(keyspace, 1, 5, Optional.of(new ByteProgress(40, 100)), 0);
    loads.loaded(keyspace, 1, 5, Optional.of(new ByteProgress(30, 100)), 0);
    assertEquals(List.of(new ByteProgress(40, 100)), at(1));
    assertEquals(List.of(), at(10));
  }

  @Test
  void theBytesOfAClientThatTellsNothingAreCounted() {
    loads.loaded(keyspace, 1, 5, Optional.empty(), 0);
    loads.loaded(keyspace, 1, 7, Optional.empty(), 0);
    assertEquals(List.of(new ByteProgress(12, 12)), at(1));
  }

  private List<ByteProgress> at(int second) {
    return loads.copies(state, Duration.ofSeconds(second).toNanos()).stream()
        .map(CopyProgress::bytes)
        .toList();
  }
}
