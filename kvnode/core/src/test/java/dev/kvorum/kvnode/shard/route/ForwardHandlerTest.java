package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.RaiseLevel;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.shard.machine.MetaMachine;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingRead;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForwardHandlerTest {

  private static final ShardRead NO_LEADER = new ShardRead.Answered(new Outcome.NoLeader());
  private static final int ENOUGH_MILLIS = 100_000;

  @Test
  void aShardThatIsNotOpenYetIsElsewhere(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      var handler =
          new ForwardHandler(
              new LocalShards(group.clock, () -> true),
              group.map,
              Set.of(),
              _ -> true,
              group.clock,
              Thread::startVirtualThread);
      byte[] command = CommandCodec.encode(put("k", "v"));
      var write = write(command);
      assertEquals(
          new WriteResult.NotLeader(OptionalLong.empty()),
          ReplyCodec.writeEnd(ask(group, handler, write)));
      var read = new ForwardedRequest.Read(1, ENOUGH_MILLIS, Consistency.LINEARIZABLE, bytes("k"));
      assertEquals(NO_LEADER, ReplyCodec.read(ask(group, handler, read)));
      var check = new ForwardedRequest.StopCheck(1, ENOUGH_MILLIS, 100);
      assertTrue(!ReplyCodec.safeToStop(ask(group, handler, check)).safe());
    }
  }

  @Test
  void requestsAreServedByTheReplicaHere(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      ForwardHandler handler = handler(group);
      byte[] command = CommandCodec.encode(put("k", "v"));
      var write = write(command);
      assertEquals(
          new WriteResult.Ended(new Outcome.Created(1)),
          ReplyCodec.writeEnd(ask(group, handler, write)));
      var read = new ForwardedRequest.Read(1, ENOUGH_MILLIS, Consistency.LINEARIZABLE, bytes("k"));
      assertTrue(
          ReplyCodec.read(ask(group, handler, read))
              instanceof ShardRead.Answered(Outcome.Found _));
    }
  }

  @Test
  void aReadHasItsDeadline(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      ForwardHandler handler = handler(group);
      byte[] command =
          CommandCodec.encode(
              new Command.Put(
                  bytes("k"),
                  bytes("v"),
                  OptionalLong.of(ENOUGH_MILLIS),
                  Condition.ALWAYS,
                  Optional.empty()));
      var read = new ForwardedRequest.Read(1, ENOUGH_MILLIS, Consistency.LINEARIZABLE, bytes("k"));
      ask(group, handler, write(command));

      var answer = (ShardRead.Answered) ReplyCodec.read(ask(group, handler, read));

      assertTrue(((Outcome.Found) answer.outcome()).deadlineMillis().isPresent());
    }
  }

  @Test
  void aRefusalNamesItsLimit(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      ForwardHandler handler = handler(group);
      RaftReplica replica = group.leader().replica;
      byte[] write = RequestCodec.encode(write(CommandCodec.encode(put("k", "v"))));
      long deadline = group.clock.nanos() + ENOUGH_MILLIS * 1_000_000L;
      while (replica.offer(new PendingRead(PendingRead.Proof.ROUND, deadline, _ -> {}))) {
        // Nothing runs the replica, so its queue fills.
      }
      var answer = new CompletableFuture<byte[]>();

      handler.handle(7, write, answer::complete);

      assertEquals(
          new WriteResult.Ended(new Outcome.Busy(Limit.REPLICA_QUEUE)),
          ReplyCodec.writeEnd(answer.join()));
    }
  }

  @Test
  void eachKindOfRequestUnderstandsEachLimit() {
    for (Limit limit : EnumSet.complementOf(EnumSet.of(Limit.UNKNOWN))) {
      var busy = new Outcome.Busy(limit);
      byte[] reply = ReplyCodec.encode(busy);
      assertEquals(new WriteResult.Ended(busy), ReplyCodec.writeEnd(reply));
      assertEquals(new ShardRead.Answered(busy), ReplyCodec.read(reply));
      assertEquals(List.of(busy), ReplyCodec.reads(reply));
      assertEquals(new ShardScan.Refused(busy), ReplyCodec.scan(reply));
      assertEquals(ShardChanges.refused(busy), ReplyCodec.changes(reply));
    }
    byte[] ofLaterVersion = {1, 41, 127};
    assertEquals(List.of(new Outcome.Busy(Limit.UNKNOWN)), ReplyCodec.reads(ofLaterVersion));
  }

  @Test
  void aReadThatFailsIsAnsweredAllTheSame(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      ForwardHandler handler = handler(group);
      group.member(0).engine.afterGet =
          () -> {
            throw new QuietFailure();
          };
      var read = new ForwardedRequest.Read(1, ENOUGH_MILLIS, Consistency.LINEARIZABLE, bytes("k"));
      assertEquals(NO_LEADER, ReplyCodec.read(ask(group, handler, read)));
    }
  }

  /**
   * Otherwise it is committed, and every replica that applies it halts, again after each restart.
   */
  @Test
  void aCommandThatNoReplicaWouldUnderstandIsRefusedBeforeItIsInTheLog(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      ForwardHandler handler = handler(group);
      byte[] good = CommandCodec.encode(put("k", "v"));
      byte[] newer = good.clone();
      newer[0]++;
      for (byte[] bad :
          List.of(newer, Arrays.copyOf(good, 12), new byte[0], CommandCodec.cleanUp(1))) {

        var write = write(bad);
        assertEquals(
            new WriteResult.Ended(new Outcome.FeatureNotEnabled()),
            ReplyCodec.writeEnd(ask(group, handler, write)));
      }
      var write = write(good);
      assertEquals(
          new WriteResult.Ended(new Outcome.Created(1)),
          ReplyCodec.writeEnd(ask(group, handler, write)));
    }
  }

  /**
   * Otherwise a leader that hasn't heard of the upgrade yet sends the command on to a follower of
   * an older version, which halts when it applies it.
   */
  @Test
  void aCommandOfANewerFeatureLevelWaitsUntilThisNodeRefusesOlderOnes(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      ForwardHandler handler = handler(group);
      byte[] command =
          CommandCodec.encode(
              Command.Put.keepingTtl(bytes("k"), bytes("v"), Condition.ALWAYS, Optional.empty()));
      var write = write(command);
      ClusterState before = group.map.state().orElseThrow();
      List<Long> nodes = before.nodes().stream().map(NodeInfo::id).toList();
      var raise = new RaiseLevel(FeatureLevel.KEPT_TTLS, nodes);
      group.map.update(raise.applyTo(Optional.of(before)).orElseThrow());
      assertEquals(
          new WriteResult.NotLeader(OptionalLong.empty()),
          ReplyCodec.writeEnd(ask(group, handler, write)));
      group.map.setEnforcedLevel(FeatureLevel.KEPT_TTLS);
      assertEquals(
          new WriteResult.Ended(new Outcome.Created(1)),
          ReplyCodec.writeEnd(ask(group, handler, write)));
    }
  }

  @Test
  void metaTakesNoCommandThatItWouldNotUnderstandEither() {
    try (var store = new MemoryStore()) {
      var meta = new MetaMachine(store.open(1), _ -> {});
      assertThrows(IllegalArgumentException.class, () -> meta.featureLevel(bytes("{}")));
      byte[] booted = MetaJson.encode(new NodeCommand.NodeBooted(1, 2, "host:1", ""));
      assertEquals(FeatureLevel.FIRST, meta.featureLevel(booted));
    }
  }

  /** Otherwise the client of another node gets "no leader" from the one that shuts down. */
  @Test
  void aWriteDuringShutdownIsSentElsewhere(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      ForwardHandler handler = handler(group);
      byte[] command = CommandCodec.encode(put("k", "v"));
      var write = write(command);
      var before = new CompletableFuture<byte[]>();
      handler.handle(7, RequestCodec.encode(write), before::complete);
      group.leader().replica.close();
      var after = new CompletableFuture<byte[]>();
      handler.handle(7, RequestCodec.encode(write), after::complete);
      for (var answer : List.of(before, after)) {
        assertEquals(
            new WriteResult.NotLeader(OptionalLong.empty()),
            ReplyCodec.writeEnd(answer.getNow(new byte[0])));
      }
    }
  }

  @Test
  void garbageIsLeftToTheConnection(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      ForwardHandler handler = handler(group);
      assertThrows(
          IllegalArgumentException.class, () -> handler.handle(1, new byte[] {9}, _ -> {}));
    }
  }

  private static ForwardHandler handler(TestGroup group) {
    var local = new LocalShards(group.clock, () -> true);
    local.add(group.shard, group.leader().replica);
    return new ForwardHandler(
        local, group.map, Set.of(), _ -> true, group.clock, Thread::startVirtualThread);
  }

  private static ForwardedRequest.Write write(byte[] command) {
    return new ForwardedRequest.Write(
        1, ENOUGH_MILLIS, PendingWrite.DiskSpace.USED, LockPatience.UNTIL_DEADLINE, command);
  }

  private static byte[] ask(TestGroup group, ForwardHandler handler, ForwardedRequest request) {
    var answer = new CompletableFuture<byte[]>();
    handler.handle(7, RequestCodec.encode(request), answer::complete);
    while (!answer.isDone()) {
      group.settle();
    }
    return answer.join();
  }

  /** The failure of an engine, without a stack in the output of the tests. */
  private static final class QuietFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    QuietFailure() {
      super("the engine is closed", null, false, false);
    }
  }
}
