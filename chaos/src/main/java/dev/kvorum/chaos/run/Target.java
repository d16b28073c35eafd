package dev.kvorum.chaos.run;

import dev.kvorum.chaos.admin.AdminApi;
import dev.kvorum.chaos.outcome.Conclusion;
import dev.kvorum.chaos.schedule.GracePeriod;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;

/** The cluster under test, whose nodes can be killed. */
public interface Target extends AutoCloseable {

  /**
   * A node.
   *
   * @param admin its admin port
   */
  record Node(String name, URI admin) {}

  /** Its description for the report. */
  String description();

  /** Those that run now and are not about to end, in the order of their names. */
  List<Node> nodes() throws IOException;

  /** Tells all of them to end, one right after the other, and waits for none. */
  void kill(List<Node> nodes, GracePeriod gracePeriod) throws IOException;

  /** The names of the nodes that were told to end and still run, so that they may still serve. */
  Set<String> ending(AdminApi admin) throws IOException;

  /** Whether a node that was killed is ready again, or is no longer part of the cluster. */
  boolean isBack(Node killed, AdminApi admin) throws IOException;

  /** Names of the operations that the cluster's operator is doing, in lower case. */
  Set<String> activities() throws IOException;

  /** Publishes the run's conclusion. */
  void announce(Conclusion conclusion, String words) throws IOException;

  @Override
  void close() throws IOException;
}
