package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.compare.ComparisonOptions;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.identity.NodeDisk;
import dev.kvorum.kvnode.log.WalListener;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.log.WalWriter;
import dev.kvorum.kvnode.meta.NodeCommand.NodeBooted;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.shard.hosting.RepairOptions;
import dev.kvorum.kvnode.shard.hosting.RepairPolicy;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A node whose replicas have a thread each. */
final class ParallelNode implements AutoCloseable {

  private final NodeDisk disk;
  private final NodeResources resources = NodeResources.ofProcess();
  private final NodeThreads threads = resources.threads();
  private final WalWriter log;
  private final ProductionPlatform platform;
  private final ThreadPerReplica replicas = new ThreadPerReplica();
  private final NodeComponents core;
  private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> ticking;

  ParallelNode(Path data) throws IOException {
    NodeConfig config =
        ConfigReader.read(
            Map.of("data", data.toString(), "peer-port", "0", "sync", "never"), Map.of());
    disk = NodeDisk.open(config);
    var repairs =
        new RepairPolicy(RepairOptions.of(config.autoRepair()), disk.files(), Clock.SYSTEM);
    NodeWal opened =
        NodeWal.open(
            disk.files(),
            disk.membership(),
            WalOptions.DEFAULTS.withSync(config.sync()),
            WalListener.NONE,
            repairs);
    log = new WalWriter(opened.wal());
    platform =
        new ProductionPlatform(
            config,
            disk,
            resources,
            log,
            () -> new NodeBooted(id(), disk.identity().boot(), address(), ""));
    core =
        new NodeComponents(
            disk.identity(),
            withOwnScheduler(),
            disk.membership(),
            opened,
            new NodeComponents.Options(
                config.sync(),
                RaftOptions.DEFAULT,
                ReplicaContext.Limits.DEFAULT,
                BalancerLimits.DEFAULT,
                config.finishUpgradeAfter(),
                config.upgradeWithout(),
                config.sweepInterval(),
                config.outageLimit(),
                ComparisonOptions.of(config.compareInterval()),
                repairs));
    core.start();
    threads.start("wal", log);
    ticking =
        ticks.scheduleWithFixedDelay(
            () -> core.tick(System.nanoTime()), 10, 10, TimeUnit.MILLISECONDS);
  }

  private NodePlatform withOwnScheduler() {
    return (NodePlatform)
        Proxy.newProxyInstance(
            NodePlatform.class.getClassLoader(),
            new Class<?>[] {NodePlatform.class},
            (_, method, arguments) ->
                method.getName().equals("scheduler")
                    ? replicas
                    : method.invoke(platform, arguments));
  }

  long id() {
    return disk.identity().node();
  }

  String address() {
    return "127.0.0.1:" + platform.lanes().port();
  }

  NodeComponents core() {
    return core;
  }

  @Override
  public void close() throws IOException {
    assertFalse(ticking.isDone(), "a tick has failed");
    core.stop();
    ticks.close();
    replicas.close();
    platform.backgroundThreads().close();
    platform.lanes().close();
    core.deadlines().stop();
    log.stop();
    threads.join("wal");
    platform.engines().close();
    disk.close();
  }
}
