package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AccessChange;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.text.PrintableText;
import java.util.List;

/** Tells which nodes have not confirmed a change of users or tokens (safety rule S10). */
final class SilentNodes {

  private SilentNodes() {}

  /**
   * Returns the exit code: the change is done, but a script must not take it for being in force.
   *
   * @param risk what these nodes do until they hear of the change
   */
  static int report(
      List<AccessChange.Node> silent, String risk, CommandEnvironment commandEnvironment) {
    for (AccessChange.Node node : silent) {
      commandEnvironment
          .err()
          .printf(
              "kv: the node at %s (ordinal %s) has not confirmed it, and %s until it hears the others%n",
              PrintableText.escaped(node.address()), node.ordinal(), risk);
    }
    return silent.isEmpty() ? ExitCode.OK.number() : ExitCode.NOT_EVERYWHERE.number();
  }

  /** Fails where a user or a token doesn't exist any more, but some node may not know that. */
  static void refuseIfAny(ProblemDetail problem, AccessChange change) {
    List<AccessChange.Node> silent = change.silentNodes();
    if (!silent.isEmpty()) {
      throw new CommandFailedException(
          ExitCode.NOT_EVERYWHERE,
          problem.summary(),
          "If there was one, these nodes may still take it until they hear the others: "
              + String.join(", ", silent.stream().map(AccessChange.Node::address).toList()));
    }
  }
}
