package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.text.SizeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Prints {@code /admin/cluster} and {@code /admin/operations} as tables. */
public final class ClusterTables {

  /** The first poll of the nodes after the begin of an operation may take this long. */
  private static final long COUNTS_LATE_MILLIS = 2_000;

  private static final OperationInfo.Receipt NOTHING_COUNTED =
      new OperationInfo.Receipt(Optional.empty(), 0, 0, 0, 0);

  private ClusterTables() {}

  static String nodes(ClusterInfo cluster, NodeNames names) {
    TextTable textTable =
        new TextTable(
            "NODE", "ORDINAL", "STATE", "REACHABLE", "REPLICAS", "LEADS", "ZONE", "ADDRESS", "ID");
    for (ClusterInfo.Node node : cluster.nodes()) {
      textTable.row(
          names.of(node.id()),
          String.valueOf(node.ordinal()),
          node.state(),
          node.reachable() ? "yes" : "no",
          String.valueOf(node.replicas()),
          String.valueOf(node.leaders()),
          orDash(node.zone()),
          node.address(),
          node.id());
    }
    return textTable.toString();
  }

  static String shards(ClusterInfo cluster, NodeNames names) {
    TextTable textTable =
        new TextTable(
            "SHARD", "KEYSPACE", "HASHES", "EPOCH", "PHASE", "CHANGE", "LEADER", "REPLICAS");
    for (ClusterInfo.Shard shard : cluster.shards()) {
      boolean meta = shard.keyspace().isEmpty();
      textTable.row(
          shard.id(),
          meta ? "(meta)" : shard.keyspace(),
          meta ? "" : String.format("%08x-%08x", shard.hashFrom(), shard.hashTo() - 1),
          String.valueOf(shard.epoch()),
          shard.phase(),
          shard.change().replace("none", "-"),
          leader(shard, names),
          shard.replicas().stream()
              .map(replica -> replica(replica, names))
              .collect(Collectors.joining(" ")));
    }
    return textTable.toString();
  }

  private static String leader(ClusterInfo.Shard shard, NodeNames names) {
    if (shard.isLeaderless()) {
      return "-";
    }
    return shard.leaderNode().map(names::of).orElse("none");
  }

  /** Like {@code node2} or {@code node2(learner,lag=31)}. */
  private static String replica(ClusterInfo.Replica replica, NodeNames names) {
    List<String> remarks = new ArrayList<>();
    if (!replica.isVoter()) {
      remarks.add(replica.standing());
    }
    if (replica.suspect().orElse(false)) {
      remarks.add("suspect");
    }
    if (replica.isSilent()) {
      remarks.add("silent");
    }
    if (replica.lag().orElse(0L) > 0) {
      remarks.add("lag=" + replica.lag().orElseThrow());
    }
    if (replica.adopting().orElse(false)) {
      remarks.add("copying");
    }
    String name = names.of(replica.node());
    return remarks.isEmpty() ? name : name + "(" + String.join(",", remarks) + ")";
  }

  /** Why leaders are not in the preferred zones, and why nodes should not lead. */
  static String leaderRemarks(ClusterInfo cluster, NodeNames names) {
    return unmetPreference(cluster) + objections(cluster, names);
  }

  private static String unmetPreference(ClusterInfo cluster) {
    List<String> zones = cluster.leaderZones();
    boolean isMet =
        zones.isEmpty()
            || cluster.nodes().stream()
                .filter(ClusterInfo.Node::reachable)
                .anyMatch(node -> zones.contains(node.zone()));
    return isMet
        ? ""
        : "no reachable node is in a zone that is preferred for leaders (%s), so other zones lead%n"
            .formatted(String.join(", ", zones));
  }

  private static String objections(ClusterInfo cluster, NodeNames names) {
    return cluster.nodes().stream()
        .filter(node -> node.shouldNotLead().isPresent())
        .map(
            node ->
                "%s should not lead: %s%n"
                    .formatted(names.of(node.id()), node.shouldNotLead().orElseThrow()))
        .collect(Collectors.joining());
  }

  /**
   * What the cluster survives, the verdict on replicas, nodes in a special state, and running and
   * waiting operations.
   */
  public static String changes(ClusterInfo cluster, NodeNames names) {
    StringBuilder text = new StringBuilder(leaderRemarks(cluster, names));
    cluster.survives().map(ClusterTables::survival).ifPresent(text::append);
    cluster
        .comparison()
        .filter(known -> known.shardsComparable() > 0)
        .map(ComparisonText::verdict)
        .ifPresent(text::append);
    for (ClusterInfo.Node node : cluster.nodes()) {
      if (node.diskFull().orElse(false)) {
        text.append(
            "The disk of %s is full (%d of %d MiB are free): enlarge its volume, add a node, or delete keys%n"
                .formatted(
                    names.of(node.id()),
                    node.diskFreeBytes().orElse(0L) >> 20,
                    node.diskBytes().orElse(0L) >> 20));
      }
      if (!node.state().equals("member")) {
        text.append(
            "%s is %s: %s replicas left%n"
                .formatted(names.of(node.id()), node.state().replace('-', ' '), node.replicas()));
      }
      if (node.isDead() && node.replicas() == 0 && !names.replaced().contains(node.id())) {
        text.append("  If it won't come back: kv nodes remove %s%n".formatted(node.id()));
      }
    }
    if (!cluster.operations().isEmpty()) {
      text.append('\n').append(running(cluster.operations(), names));
    }
    if (!cluster.waiting().isEmpty()) {
      text.append('\n').append(waiting(cluster.waiting()));
    }
    return text.toString();
  }

  private static String survival(ClusterInfo.Survival survival) {
    String loss =
        survival.failure().equals("nothing")
            ? "no loss of a node"
            : "the loss of a " + survival.failure();
    return survival.limit().isEmpty()
        ? "The cluster survives %s%n".formatted(loss)
        : "The cluster survives %s (%s)%n".formatted(loss, PrintableText.escaped(survival.limit()));
  }

  static String running(List<OperationInfo> operations, NodeNames names) {
    TextTable textTable =
        new TextTable("OPERATION", "KIND", "WHAT", "PHASE", "PROGRESS", "BECAUSE");
    for (OperationInfo operation : operations) {
      textTable.row(
          operation.id(),
          operation.kind(),
          what(operation, names),
          operation.phase(),
          operation.progress().orElse(""),
          operation.because());
    }
    return textTable.toString();
  }

  static String ended(List<OperationInfo> operations, NodeNames names) {
    TextTable textTable =
        new TextTable(
            "OPERATION", "KIND", "WHAT", "END", "TOOK", "REQUESTS", "FAILED", "PAUSE", "MOVED");
    for (OperationInfo operation : operations) {
      OperationInfo.Receipt receipt = operation.receipt().orElse(NOTHING_COUNTED);
      textTable.row(
          operation.id(),
          operation.kind(),
          what(operation, names),
          operation.state(),
          operation.tookMillis().orElse(0L) + " ms",
          String.valueOf(receipt.requests()),
          String.valueOf(receipt.failed()),
          receipt.longestPauseMillis() + " ms",
          SizeText.rounded(receipt.bytesMoved()));
    }
    return textTable.toString();
  }

  static String what(OperationInfo operation, NodeNames names) {
    return switch (operation.kind()) {
      case "reshard" -> operation.keyspace().orElse("") + " to " + operation.shards().orElse(0);
      case "merge" -> operation.donor().orElse("") + " into " + operation.receiver().orElse("");
      default ->
          operation.replaces().isPresent()
              ? "shard %s anew on %s"
                  .formatted(operation.shard().orElse(""), names.of(operation.to().orElse("")))
              : "shard %s from %s to %s"
                  .formatted(
                      operation.shard().orElse(""),
                      operation.from().map(names::of).orElse("nowhere"),
                      names.of(operation.to().orElse("")));
    };
  }

  static String waiting(List<OperationInfo.Waiting> waiting) {
    return waiting.stream()
        .map(each -> "waiting: " + each.why() + shardsOf(each) + "\n")
        .collect(Collectors.joining());
  }

  /** How an operation affected clients, and how long each of its phases took. */
  static String receipt(OperationInfo operation, NodeNames names) {
    StringBuilder text = new StringBuilder();
    text.append(
        "operation %s, %s %s: %s"
            .formatted(
                operation.id(), operation.kind(), what(operation, names), operation.state()));
    operation.tookMillis().ifPresent(took -> text.append(" in ").append(took).append(" ms"));
    operation.why().ifPresent(why -> text.append(" (").append(why).append(')'));
    text.append('\n');
    operation
        .progress()
        .ifPresent(
            progress -> text.append("phase %s: %s%n".formatted(operation.phase(), progress)));
    text.append(waiting(operation.waiting().orElse(List.of())));
    operation
        .receipt()
        .ifPresent(receipt -> text.append(impact(receipt, begunAtMillis(operation))));
    return text.append(phases(operation)).toString();
  }

  private static String impact(OperationInfo.Receipt receipt, long begunAtMillis) {
    return "requests meanwhile%s %s, failed %s, longest pause %s ms, moved %s%n"
        .formatted(
            since(receipt, begunAtMillis),
            receipt.requests(),
            receipt.failed(),
            receipt.longestPauseMillis(),
            SizeText.rounded(receipt.bytesMoved()));
  }

  /**
   * A new coordinator counts from zero, and its clock says since when: a clock that is ahead of its
   * predecessor's makes the counts look late.
   */
  private static String since(OperationInfo.Receipt receipt, long begunAtMillis) {
    long late = receipt.sinceMillis().orElse(begunAtMillis) - begunAtMillis;
    return late > COUNTS_LATE_MILLIS ? " (from %d ms on)".formatted(late) : "";
  }

  private static long begunAtMillis(OperationInfo operation) {
    return operation.phases().isEmpty() ? 0 : operation.phases().getFirst().atMillis();
  }

  private static String phases(OperationInfo operation) {
    TextTable textTable = new TextTable("PHASE", "AFTER");
    long begun = begunAtMillis(operation);
    for (OperationInfo.PhaseStart phase : operation.phases()) {
      textTable.row(phase.phase(), phase.atMillis() - begun + " ms");
    }
    return textTable.toString();
  }

  private static String shardsOf(OperationInfo.Waiting waiting) {
    return waiting.shards().isEmpty()
        ? ""
        : " (shards " + String.join(", ", waiting.shards()) + ")";
  }

  static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }
}
