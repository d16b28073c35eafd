package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;

import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The messages that have the deadline of a key. */
final class DeadlineSamples {
  private DeadlineSamples() {}

  static List<byte[]> commands() {
    return List.of(
        CommandCodec.encode(
            new Transaction(
                List.of(new Transaction.Check(bytes("a"), new Condition.Untouched(5, 77))),
                Optional.empty())));
  }

  static List<byte[]> replies() {
    return List.of(
        ReplyCodec.encode(
            new ShardRead.Answered(
                new Outcome.Found(
                    bytes("v"),
                    5,
                    OptionalLong.of(9),
                    OptionalLong.of(77),
                    OptionalLong.empty()))));
  }

  static List<byte[]> keepingPuts() {
    Command.Put put = ScriptedLog.putKeepingTtl("a", "x");
    return List.of(CommandCodec.encode(put), CommandCodec.encode(new WriteGroup(List.of(put))));
  }
}
