package dev.kvorum.kvnode.cli.status;

import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.text.SizeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the status of a cluster as tables. */
public final class StatusTables {

  private StatusTables() {}

  /**
   * The tables under a line about the cluster.
   *
   * @param members all nodes of the cluster; without them only the asked ports are shown
   */
  public static String of(List<AdminResponse> answers, List<Member> members) {
    ClusterView view = ClusterView.of(answers, members);
    List<Member> others =
        members.stream().filter(member -> statusOf(member, answers).isEmpty()).toList();
    long answering = view.statuses().size() + others.stream().filter(Member::answers).count();
    long all = members.isEmpty() ? answers.size() : view.statuses().size() + others.size();
    return "cluster %s, %d of %d nodes answer%s\n\n"
            .formatted(
                view.clusterId().orElse("not formed yet"),
                answering,
                all,
                members.isEmpty() && view.clusterId().isPresent()
                    ? " of those asked; the cluster may have more"
                    : "")
        + nodes(answers, view)
        + details(view)
        + (members.isEmpty() ? "" : failures(answers))
        + '\n'
        + shards(view)
        + SweepTable.of(view);
  }

  private static Optional<AdminResponse.Success> statusOf(
      Member member, List<AdminResponse> answers) {
    return answers.stream()
        .filter(AdminResponse.Success.class::isInstance)
        .map(AdminResponse.Success.class::cast)
        .filter(success -> success.status().nodeId().equals(member.id()))
        .findFirst();
  }

  /** The members in their order, and then the ports of nodes that are none. */
  private static TextTable nodes(List<AdminResponse> answers, ClusterView view) {
    TextTable textTable =
        new TextTable("NODE", "STATE", "ADMIN", "LEADS", "ENGINE", "SYNC", "WAL", "FREE", "ID");
    List<AdminResponse> rest = new ArrayList<>(answers);
    for (Member member : view.members()) {
      statusOf(member, answers)
          .ifPresentOrElse(
              success -> {
                rest.remove(success);
                node(textTable, success, view);
              },
              () -> node(textTable, member, view));
    }
    for (AdminResponse answer : rest) {
      if (answer instanceof AdminResponse.Success success) {
        node(textTable, success, view);
      } else if (view.members().isEmpty() && answer instanceof AdminResponse.Failure failure) {
        textTable.row("?", failure.why(), failure.endpoint().authority());
      }
    }
    return textTable;
  }

  private static void node(TextTable textTable, AdminResponse.Success success, ClusterView view) {
    StatusInfo status = success.status();
    textTable.row(
        status.name(),
        state(status),
        success.endpoint().authority(),
        leads(status.nodeId(), view),
        status.storage().engine(),
        status.storage().sync(),
        SizeText.rounded(status.storage().walBytes()),
        SizeText.rounded(status.storage().freeBytes()),
        status.nodeId());
  }

  private static void node(TextTable textTable, Member member, ClusterView view) {
    textTable.row(
        view.nameOf(member.id()),
        member.state(),
        "-",
        leads(member.id(), view),
        "-",
        member.sync().isEmpty() ? "-" : member.sync(),
        "-",
        member.freeBytes().isPresent() ? SizeText.rounded(member.freeBytes().getAsLong()) : "-",
        member.id());
  }

  private static String leads(String node, ClusterView view) {
    return String.valueOf(
        view.shards().stream()
            .filter(shard -> shard.leaderNode().filter(node::equals).isPresent())
            .count());
  }

  /** A port that gives no answer doesn't say whose it is. */
  private static String failures(List<AdminResponse> answers) {
    return answers.stream()
        .filter(AdminResponse.Failure.class::isInstance)
        .map(AdminResponse.Failure.class::cast)
        .map(failure -> failure.endpoint().authority() + ": " + failure.why() + "\n")
        .collect(Collectors.joining());
  }

  private static String state(StatusInfo status) {
    String phase = status.phase().replace('-', ' ');
    String space = status.storage().writable() ? "" : ", short of disk space";
    return phase + space;
  }

  /** The details of the nodes' states, a line each. */
  private static String details(ClusterView view) {
    return view.statuses().stream()
        .filter(status -> !status.detail().isEmpty())
        .map(status -> status.name() + ": " + status.detail() + "\n")
        .collect(Collectors.joining());
  }

  private static TextTable shards(ClusterView view) {
    TextTable textTable =
        new TextTable("SHARD", "KEYSPACE", "HASHES", "LEADER", "REPLICAS", "LAG", "TERM", "COMMIT");
    for (StatusInfo.Shard shard : view.shards()) {
      textTable.row(
          shard.id(),
          shard.keyspace().isEmpty() ? "(meta)" : shard.keyspace(),
          shard.keyspace().isEmpty()
              ? ""
              : String.format("%08x-%08x", shard.hashFrom(), shard.hashTo() - 1),
          leader(shard, view),
          shard.nodes().stream().map(view::nameOf).sorted().collect(Collectors.joining(" ")),
          lag(shard, view),
          shard.local().map(StatusInfo.Replica::term).map(String::valueOf).orElse("-"),
          shard.local().map(StatusInfo.Replica::commit).map(String::valueOf).orElse("-"));
    }
    return textTable;
  }

  /** Only a replica can tell that its shard has no leader. */
  private static String leader(StatusInfo.Shard shard, ClusterView view) {
    return shard.isLeaderless()
        ? "-"
        : shard.leaderNode().map(view::nameOf).orElse(shard.local().isPresent() ? "none" : "?");
  }

  /**
   * The number of entries that each replica lacks, after those replicas that the leader doesn't
   * hear; only a leader knows it.
   */
  private static String lag(StatusInfo.Shard shard, ClusterView view) {
    if (shard.lagByNode().isEmpty()) {
      return "-";
    }
    String unheard =
        shard.nodes().stream()
            .filter(node -> !shard.lagByNode().containsKey(node))
            .filter(node -> !shard.leaderNode().equals(Optional.of(node)))
            .map(node -> view.nameOf(node) + " ?")
            .collect(Collectors.joining(", "));
    String behind =
        shard.lagByNode().entrySet().stream()
            .filter(entry -> entry.getValue() > 0)
            .sorted((left, right) -> Long.compare(right.getValue(), left.getValue()))
            .map(entry -> view.nameOf(entry.getKey()) + " " + entry.getValue())
            .collect(Collectors.joining(", "));
    String all =
        Stream.of(unheard, behind)
            .filter(Predicate.not(String::isEmpty))
            .collect(Collectors.joining(", "));
    return all.isEmpty() ? "0" : all;
  }
}
