package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.Option;
import dev.kvorum.kvnode.cli.Typed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Transactions across shards and snapshots, with real nodes. */
@Tag("process")
@Timeout(1800)
class TransactionProcessTest {
  private static final int NODES = 3;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void aBankKeepsItsSumThroughAKillAndSplits() throws Exception {
    try (var cluster = ProcessCluster.ready(folder.resolve("bank"), NODES);
        Kvorum kvorum = client(cluster)) {
      Keyspace keys = kvorum.keyspace("default");
      String backups = folder.resolve("backups").toString();
      var bank = new Bank(keys);
      try (bank) {
        assertSumAfterProgress(bank, keys);
        cluster.kill(1);
        assertSumAfterProgress(bank, keys);
        cluster.revive(1);
        kv(cluster, "backup", "create", "--to", backups);
        kv(cluster, "shards", "set", "6");
        assertSumAfterProgress(bank, keys);
        assertEquals(Bank.TOTAL, exportedSum(cluster));
      }
      bank.assertExact();

      kv(
          cluster,
          "backup",
          "restore",
          "latest",
          "--in",
          backups,
          "--keyspace=default",
          "--as=copy");
      assertEquals(Bank.TOTAL, Bank.total(kvorum.keyspace("copy")));

      Typed overdraft = transfer(cluster, Bank.TOTAL + 1, 1);
      assertTrue(overdraft.err().contains("line 2 has failed: out-of-range"), overdraft::err);
      bank.assertExact();
      keys.put(Bank.account(0), "7");
      transfer(cluster, 5, 0);
      assertEquals("2", keys.get(Bank.account(0)).orElseThrow().text());
      assertEquals("5", keys.get("fees").orElseThrow().text());
    }
  }

  @Test
  void aFunctionRunsAgainIfATtlThatItHasReadWasChanged() throws Exception {
    try (var cluster = ProcessCluster.ready(folder.resolve("ttl"), NODES);
        Kvorum kvorum = client(cluster)) {
      Keyspace keys = kvorum.keyspace("default");
      Duration hour = Duration.ofHours(1);
      for (Option before :
          List.of(Option.ttl(hour.dividedBy(4)), Option.ttl(Duration.ofDays(1)), Option.noTtl())) {
        for (String written : List.of("session", "a", "b", "c")) {
          keys.put("session", "old", before);
          var runs = new AtomicInteger();

          keys.transact(
              tx -> {
                Entry session = tx.get("session").orElseThrow();
                if (runs.incrementAndGet() == 1) {
                  keys.touch("session", hour);
                }
                return tx.put(
                    written, "new", session.ttl().map(Option::ttl).orElse(Option.noTtl()));
              });

          assertEquals(2, runs.get());
          Duration left = keys.get(written).flatMap(Entry::ttl).orElseThrow();
          assertTrue(left.minus(hour).abs().toMinutes() < 10, left::toString);
        }
      }
    }
  }

  /** Node 1 is down, so node 2 has every entry that a transaction relies on. */
  @Test
  void aSalvageHasTheWritesOfCommittedLocks() throws Exception {
    Path data;
    try (var cluster = ProcessCluster.ready(folder.resolve("old"), NODES);
        Kvorum kvorum = client(cluster)) {
      data = cluster.data(2);
      var bank = new Bank(kvorum.keyspace("default"));
      cluster.kill(1);
      bank.awaitProgress();
      bank.awaitProgress();
      cluster.killAll(); // the threads of the bank end with their client
    }
    try (var cluster = ProcessCluster.ready(folder.resolve("new"), 1)) {
      String salvaged = folder.resolve("salvaged").toString();
      kv(
          cluster,
          "backup",
          "salvage",
          "--data=" + data,
          "--scratch=" + folder.resolve("scratch"),
          "--to",
          salvaged);
      kv(cluster, "backup", "restore", "latest", "--in", salvaged, "--replace", "--replicas=1");
      assertEquals(Bank.TOTAL, exportedSum(cluster));
    }
  }

  private static void assertSumAfterProgress(Bank bank, Keyspace keys) {
    bank.awaitProgress();
    assertEquals(Bank.TOTAL, Bank.total(keys));
  }

  private static long exportedSum(ProcessCluster cluster) {
    return kv(cluster, "export", "--snapshot", "--prefix", Bank.PREFIX, "--format=csv")
        .out()
        .lines()
        .skip(1)
        .mapToLong(line -> Long.parseLong(line.split(",", -1)[1]))
        .sum();
  }

  private static Typed transfer(ProcessCluster cluster, long amount, int exitCode) {
    String lines =
        """
        {"op":"add","key":"fees","by":%d}
        {"op":"add","key":"%s","by":%d,"min":0}
        """
            .formatted(amount, Bank.account(0), -amount);
    return new KvRunner(cluster, 0)
        .in(lines.getBytes(StandardCharsets.UTF_8))
        .run(exitCode, "atomic");
  }

  private static Typed kv(ProcessCluster cluster, String... words) {
    return new KvRunner(cluster, 0).run(0, words);
  }

  private static Kvorum client(ProcessCluster cluster) {
    String endpoints =
        IntStream.range(0, NODES)
            .mapToObj(node -> "http://127.0.0.1:" + cluster.clientPort(node))
            .collect(Collectors.joining(","));
    return Kvorum.builder().endpoints(endpoints).timeout(Duration.ofSeconds(60)).build();
  }
}
