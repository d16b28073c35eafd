package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.text.PrintableText;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Writes this node's name to meta whenever the map has another. Used on the replica thread. */
public final class NameRegistration {
  private static final long ATTEMPT_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int CHARS_MAX = 100;

  private final NodeContext node;
  private final String name;
  private final Router router;
  private final Executor threads;
  private long nextAt;

  public NameRegistration(NodeContext node, String name, Router router, Executor threads) {
    this.node = node;
    this.name = PrintableText.of(name, CHARS_MAX);
    this.router = router;
    this.threads = threads;
    nextAt = node.clock().nanos();
  }

  public void tick(long now) {
    if (now - nextAt >= 0) {
      nextAt = now + ATTEMPT_NANOS;
      if (node.map()
          .state()
          .flatMap(state -> state.node(node.self()))
          .filter(info -> !info.name().equals(name))
          .isPresent()) {
        long deadline = nextAt;
        threads.execute(
            () -> router.change(new NodeCommand.NodeNamed(node.self(), name), deadline));
      }
    }
  }
}
