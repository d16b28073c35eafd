package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.util.function.Consumer;

/** A replica that trusts its date more than a version: for a mutant. */
public final class RefusedFuture {

  private RefusedFuture() {}

  public static void store(
      ReplicaService service,
      RaftReplica replica,
      ReplicaRequest.Store store,
      Consumer<ReplicaReply> end,
      ReplicaService.Host host) {
    long version =
        switch (RegisterCommand.decode(store.command())) {
          case RegisterCommand.Write write -> write.rows().getLast().value().version();
          case RegisterCommand.Copy copy -> copy.rows().getLast().value().version();
          default -> Version.NONE;
        };
    if (Version.millisOf(version) > host.clock().wallMillis()) {
      end.accept(new ReplicaReply.Busy(Limit.UNKNOWN));
    } else {
      service.store(replica, store, end);
    }
  }
}
