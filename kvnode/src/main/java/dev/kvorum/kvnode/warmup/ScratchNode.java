package dev.kvorum.kvnode.warmup;

import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.node.NodeResources;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.io.Closeable;
import java.io.IOException;

/** A node of the scratch cluster with its HTTP ports. Closing it cuts off requests in flight. */
public interface ScratchNode extends Closeable {

  /** Puts a node together as the process does its own, so that both run the same code. */
  interface Factory {
    ScratchNode start(NodeConfig config, NodeResources resources) throws IOException;
  }

  NodeControl control();

  int clientPort();

  /** Of a node that has TLS. */
  int clientTlsPort();
}
