package dev.kvorum.kvnode.shard.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDrained;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class MetaMachineTest {

  private static final ClusterState FIRST = ClusterMap.initialState(TestGroup.record(3, 3, 1));

  private final List<ClusterState> learned = new ArrayList<>();
  private final MetaMachine machine = new MetaMachine(new MemoryStore().open(1), learned::add);
  private long index;

  @Test
  void aChangeBeforeTheFirstStateIsNotAcknowledged() {
    var change = new NodeDrained(FIRST.nodes().getFirst().id());
    var notApplied = new WriteResult.NotLeader(OptionalLong.empty());

    assertEquals(List.of(notApplied), apply(change));
    assertEquals(
        List.of(notApplied, replaced(FIRST.version()), replaced(FIRST.version() + 1)),
        apply(change, new MetaCommand.Form(FIRST), change));
    assertEquals(
        List.of(FIRST.version() + 1), learned.stream().map(ClusterState::version).toList());
  }

  private List<WriteResult> apply(MetaCommand... commands) {
    List<Entry> entries = new ArrayList<>();
    for (MetaCommand command : commands) {
      entries.add(new Entry(++index, 1, EntryKind.COMMAND, MetaJson.encode(command)));
    }
    List<WriteResult> results = new ArrayList<>();
    machine.apply(entries, (_, result) -> results.add(result));
    return results;
  }

  private static WriteResult replaced(long version) {
    return new WriteResult.Ended(new Outcome.Replaced(version));
  }
}
