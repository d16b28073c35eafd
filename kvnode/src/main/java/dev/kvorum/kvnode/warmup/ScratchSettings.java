package dev.kvorum.kvnode.warmup;

import dev.kvorum.client.http.Credentials;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.tls.ClientTls;
import dev.kvorum.client.tls.PemFile;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.config.SecurityConfig;
import dev.kvorum.kvnode.config.SettingSources;
import dev.kvorum.kvnode.config.TracingConfig;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.node.NodeResources;
import dev.kvorum.kvnode.node.NodeThreads;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TlsSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The settings of scratch nodes. They have the TLS and the access mode of the real node: that code
 * needs compiling, too, and their ports are open to nobody whom the real ones refuse.
 */
record ScratchSettings(NodeConfig real) {

  static final long HEAP_BYTES = 3 << 20;

  private static final int MIB = 1 << 20;
  private static final int ANY_PORT = 0;

  /** A sync for each write would take the disk from the real log. */
  private static final SyncPolicy SYNC = SyncPolicy.every(Duration.ofSeconds(1));

  private static final WalOptions WAL = new WalOptions(MIB, MIB / 8, MIB / 8, 1, SYNC);

  NodeConfig config(LoopbackCluster cluster, int node, int peerPort) {
    SecurityConfig security = real.security();
    return new NodeConfig(
        "scratch" + node,
        cluster.data(node),
        Optional.of(cluster.clusterFile()),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        OptionalInt.empty(),
        "",
        LoopbackCluster.HOST,
        ANY_PORT,
        ANY_PORT,
        peerPort,
        "",
        SYNC,
        real.requestTimeout(),
        real.drainTimeout(),
        real.idleTimeout(),
        real.sites(),
        new SecurityConfig(
            security.tls(), security.clientsNeedTls(), ANY_PORT, ANY_PORT, security.access()),
        real.deadAfter(),
        real.finishUpgradeAfter(),
        Set.of(),
        real.sweepInterval(),
        Optional.empty(),
        real.outageLimit(),
        false,
        OptionalLong.empty(),
        new TracingConfig(real.tracing().slowRequest(), Optional.empty(), 0),
        Duration.ZERO,
        1,
        MIB,
        MIB,
        new SettingSources(Map.of()));
  }

  /**
   * @param onFailure in place of the end of the process
   */
  static NodeResources resources(Thread.UncaughtExceptionHandler onFailure) {
    return new NodeResources(new NodeThreads(onFailure), new HeapBudget(HEAP_BYTES), _ -> WAL);
  }

  /** The client ports that serve the node's own certificate, or a client without a credential. */
  List<Endpoint> endpoints(List<ScratchNode> nodes) throws IOException {
    SecurityConfig security = real.security();
    List<Endpoint> all = new ArrayList<>();
    if (security.tls().isPresent()) {
      Credentials own = credentials(security.tls().get());
      nodes.forEach(
          node -> all.add(new Endpoint(LoopbackCluster.HOST, node.clientTlsPort(), true, own)));
    }
    if (!security.clientsNeedTls() && security.access() == AccessMode.OPEN || all.isEmpty()) {
      nodes.forEach(node -> all.add(new Endpoint(LoopbackCluster.HOST, node.clientPort())));
    }
    return all;
  }

  private static Credentials credentials(TlsSettings settings) throws IOException {
    KeyFiles files = settings.files();
    var tls =
        new ClientTls(
            Optional.of(PemFile.read(files.ca())),
            Optional.of(new ClientTls.KeyPairFiles(files.certificate(), files.key())),
            Optional.of(settings.name()));
    return new Credentials(Optional.of(() -> tls), Optional.empty());
  }
}
