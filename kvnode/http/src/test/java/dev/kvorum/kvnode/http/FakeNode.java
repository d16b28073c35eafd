package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.shard.route.TransactionStats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.LongStream;

/** A node that leads one of its two shards; tests set its phase and results. */
public final class FakeNode implements NodeControl {

  static final long BIG_ID = Long.parseUnsignedLong("17446744073709551615");

  volatile Phase phase = Phase.READY;
  volatile String detail = "";
  volatile SafeToStop safeToStop = new SafeToStop(true, List.of());
  volatile Transfer transfer = new Transfer.Begun(BIG_ID);
  volatile Optional<Long> askedToNode = Optional.empty();
  public volatile int shards = 2;
  private final TransactionStats transactions = new TransactionStats();

  @Override
  public NodeStatus status() {
    return new NodeStatus(
        Optional.of("0f6f5c2e-demo"),
        7,
        "kv-0",
        phase,
        detail,
        "0.1.0",
        List.of(
            new Node(7, 0, "127.0.0.1:7081", true), new Node(BIG_ID, 1, "127.0.0.1:7082", false)),
        LongStream.range(0, shards).mapToObj(FakeNode::shard).toList(),
        new Storage("rocksdb", "always", 1_048_576, 9_000_000_000L, 12_000_000_000L, false, true));
  }

  @Override
  public Routes routes(String keyspace) {
    List<ShardRoute> known =
        List.of(
            new ShardRoute(1, 0, 1L << 31, Optional.of(BIG_ID), Optional.of(5L)),
            new ShardRoute(2, 1L << 31, 1L << 32, Optional.empty(), Optional.empty()));
    return new Routes(
        "demo", 7, phase, false, 60_000, keyspace.equals("default") ? known : List.of());
  }

  @Override
  public TransactionStats transactions() {
    return transactions;
  }

  @Override
  public boolean isOnKubernetes() {
    return false;
  }

  @Override
  public Transfer transferLeadership(long shard, Optional<Long> toNode) {
    askedToNode = toNode;
    return transfer;
  }

  @Override
  public SafeToStop safeToStop() {
    return safeToStop;
  }

  private static ShardStatus shard(long id) {
    if (id == 0) {
      return new ShardStatus(
          0,
          "",
          0,
          1L << 32,
          1,
          Optional.empty(),
          List.of(BIG_ID),
          Optional.empty(),
          Map.of(),
          OptionalInt.empty(),
          false);
    }
    return new ShardStatus(
        id,
        "default",
        0,
        1L << 32,
        3,
        Optional.of(7L),
        List.of(7L, BIG_ID),
        Optional.of(
            new ReplicaStatus(
                11,
                "leader",
                5,
                1200,
                1199,
                1201,
                65_536,
                4_194_304,
                2,
                false,
                12,
                1_500,
                90_000,
                Optional.empty())),
        Map.of(7L, 0L, BIG_ID, 31L),
        OptionalInt.of(0),
        false);
  }
}
