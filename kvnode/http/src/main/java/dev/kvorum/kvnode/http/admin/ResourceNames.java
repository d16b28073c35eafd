package dev.kvorum.kvnode.http.admin;

import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Parses the ids of nodes, shards and operations in paths and bodies: unsigned decimal numbers. */
final class ResourceNames {

  private ResourceNames() {}

  /**
   * Finds a node by its id or, if only one node has it, by its ordinal. Any other number is
   * returned unchanged: the request's validation then names the existing nodes.
   */
  static long node(String text, ClusterState state) {
    OptionalLong number = number(text);
    if (number.isEmpty()) {
      throw unknown(
          "A node is named by its id or its ordinal, and not '%s'; there are %s."
              .formatted(QueryParameters.quoted(text), names(state.nodes())));
    }
    Optional<NodeInfo> byId = state.node(number.getAsLong());
    List<NodeInfo> byOrdinal =
        state.nodes().stream().filter(node -> node.ordinal() == number.getAsLong()).toList();
    if (byId.isEmpty() && byOrdinal.size() > 1) {
      throw unknown(
          "Several nodes have the ordinal %s: name one by its id, of %s."
              .formatted(text, names(byOrdinal)));
    }
    return byId.or(() -> byOrdinal.stream().findFirst())
        .map(NodeInfo::id)
        .orElseGet(number::getAsLong);
  }

  static long shard(String text) {
    return id("shard", text);
  }

  static long operation(String text) {
    return id("operation", text);
  }

  private static long id(String what, String text) {
    return number(text)
        .orElseThrow(
            () ->
                unknown(
                    "The id of a %s is a decimal number below 2^64, and not '%s': GET"
                            .formatted(what, QueryParameters.quoted(text))
                        + " /admin/cluster lists them."));
  }

  private static OptionalLong number(String text) {
    try {
      return text.matches("\\d{1,20}")
          ? OptionalLong.of(Long.parseUnsignedLong(text))
          : OptionalLong.empty();
    } catch (NumberFormatException e) {
      return OptionalLong.empty(); // above 2^64 - 1
    }
  }

  private static String names(List<NodeInfo> nodes) {
    return nodes.stream()
        .map(node -> "%s (%s)".formatted(Labels.id(node.id()), node.label()))
        .collect(Collectors.joining(", "));
  }

  private static Problem.ProblemException unknown(String detail) {
    return Problem.of(ProblemType.NOT_IN_CLUSTER, detail).asException();
  }
}
