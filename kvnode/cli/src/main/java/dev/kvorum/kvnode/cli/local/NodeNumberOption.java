package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import picocli.CommandLine.Parameters;

/** The node that a verb of {@code kv local} works on. */
final class NodeNumberOption {

  @Parameters(paramLabel = "N", description = "The node's number, from 1.")
  private int number;

  int resolve(LocalCluster cluster) {
    if (number < 1 || number > cluster.nodes()) {
      throw CommandFailedException.usage(
          "there is no node " + number, "This cluster has nodes 1 to " + cluster.nodes() + ".");
    }
    return number;
  }

  /** The failure of a verb that doesn't work on a node in this state. */
  static CommandFailedException wrongState(int number, NodeProcessState state, String advice) {
    return new CommandFailedException(
        ExitCode.FAILED, "node " + number + " is not running: " + state.description(), advice);
  }
}
