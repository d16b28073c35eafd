package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.PendingRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Polls all nodes for their reports, in rounds. A node that doesn't answer in time is silent until
 * it does, and no round waits for it.
 */
final class ClusterPoller {

  /** Between rounds while nothing is to be done. */
  private static final long SLOW_POLL_NANOS = Duration.ofSeconds(1).toNanos();

  /** While something is under way: a step begins as soon as the last one was seen to be done. */
  private static final long FAST_POLL_NANOS = Duration.ofMillis(50).toNanos();

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  private final long self;
  private final NodeReporter nodeReporter;
  private final Peers peers;
  private final Map<Long, Question> open = new HashMap<>();
  private final Map<Long, Seen> seen = new HashMap<>();

  /** By node: when the last question was sent that it has answered. */
  private final Map<Long, Long> askedAt = new HashMap<>();

  private final Map<Long, Long> knownSince = new HashMap<>();
  private final Queue<Heard> heard = new ConcurrentLinkedQueue<>();
  private long nextRound;
  private long questions;
  private boolean fastPolling;
  private boolean news;

  private record Question(long number, PendingRequest request, long atNanos) {}

  /**
   * @param report empty while the node is silent
   */
  record Seen(Optional<NodeReport> report, long heardAtNanos) {}

  private record Heard(long node, long question, PeerResponse answer) {}

  ClusterPoller(long self, NodeReporter nodeReporter, Peers peers) {
    this.self = self;
    this.nodeReporter = nodeReporter;
    this.peers = peers;
  }

  /** Forgets everything: a new coordinator has heard from no node. */
  void restart(long now) {
    open.values().forEach(question -> question.request().cancel());
    open.clear();
    seen.clear();
    askedAt.clear();
    knownSince.clear();
    nextRound = now;
    news = false;
  }

  /** Polls more often while something is under way. */
  void setFastPolling(boolean fast) {
    fastPolling = fast;
  }

  /** The map has changed, so the reports that are here allow a new plan. */
  void changed() {
    news = true;
  }

  /** Returns whether there is new input for a plan. */
  boolean tick(ClusterState state, long now) {
    take(now);
    if (open.keySet().stream().anyMatch(node -> !isSilent(node))) {
      return false;
    }
    if (news && seen.containsKey(self)) {
      news = false;
      return true;
    }
    if (now - nextRound >= 0) {
      nextRound = now + (fastPolling ? FAST_POLL_NANOS : SLOW_POLL_NANOS);
      ask(state.nodes(), now);
    }
    return false;
  }

  /** When a node last answered, or when this poller first knew of it: nodes join at any time. */
  long heardAtNanos(long node, long now) {
    return Optional.ofNullable(seen.get(node))
        .map(Seen::heardAtNanos)
        .orElseGet(() -> knownSince.computeIfAbsent(node, _ -> now));
  }

  /** The reports of the nodes that answer, by node. */
  Map<Long, NodeReport> reports() {
    Map<Long, NodeReport> reports = new HashMap<>();
    seen.forEach((node, last) -> last.report().ifPresent(report -> reports.put(node, report)));
    return reports;
  }

  private boolean isSilent(long node) {
    return Optional.ofNullable(seen.get(node)).filter(last -> last.report().isEmpty()).isPresent();
  }

  private void ask(List<NodeInfo> nodes, long now) {
    seen.keySet().removeIf(node -> nodes.stream().noneMatch(info -> info.id() == node));
    knownSince.keySet().retainAll(nodes.stream().map(NodeInfo::id).toList());
    askedAt.keySet().retainAll(seen.keySet());
    seen.put(self, new Seen(Optional.of(nodeReporter.report(back(self, now))), now));
    askedAt.put(self, now);
    news = true;
    for (NodeInfo node : nodes) {
      if (node.id() != self && !open.containsKey(node.id())) {
        ask(node.id(), now);
      }
    }
  }

  private void ask(long node, long now) {
    long number = questions++;
    PendingRequest request =
        peers.request(
            node,
            new ClusterRequest.GetNodeReport(back(node, now)).encode(),
            peerResponse -> heard.add(new Heard(node, number, peerResponse)));
    open.put(node, new Question(number, request, now));
  }

  private void take(long now) {
    open.values().stream()
        .filter(question -> now - question.atNanos() > TIMEOUT_NANOS)
        .toList()
        .forEach(question -> question.request().cancel()); // which counts as an answer
    for (Heard next = heard.poll(); next != null; next = heard.poll()) {
      Question asked = open.get(next.node());
      if (asked != null && asked.number() == next.question()) {
        open.remove(next.node());
        take(asked, next, now);
      }
    }
  }

  private void take(Question asked, Heard next, long now) {
    long node = next.node();
    Optional<NodeReport> report =
        next.answer() instanceof PeerResponse.Replied(byte[] payload)
            ? MetaJson.decodeIfKnown(payload, NodeReport.class)
            : Optional.empty();
    report.ifPresent(_ -> askedAt.put(node, asked.atNanos()));
    seen.put(node, new Seen(report, report.isPresent() ? now : heardAtNanos(node, now)));
  }

  private long back(long node, long now) {
    return now - askedAt.getOrDefault(node, now);
  }
}
