package dev.kvorum.kvnode.sim.tests;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.sim.clients.SimClient;
import java.util.Optional;

/** Short ways to make commands. */
final class Commands {

  private Commands() {}

  static Command.Put put(String key, String value) {
    return put(key, value, Condition.ALWAYS);
  }

  static Command.Put put(String key, String value, Condition condition) {
    return new Command.Put(
        SimClient.bytes(key), SimClient.bytes(value), condition, Optional.empty());
  }

  static Command.Delete delete(String key) {
    return new Command.Delete(SimClient.bytes(key), Condition.ALWAYS, Optional.empty());
  }
}
