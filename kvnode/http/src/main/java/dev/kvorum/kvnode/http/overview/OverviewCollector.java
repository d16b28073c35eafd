package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.overview.OverviewRequest;
import dev.kvorum.kvnode.overview.OverviewSource;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks all nodes at once, and keeps what outlasts a round: names, samples and events. Not
 * thread-safe.
 */
final class OverviewCollector {

  private static final System.Logger LOG = System.getLogger(OverviewCollector.class.getName());

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  /** A reply, and the records that it is decoded into. */
  private static final int HEAP_BYTES_PER_BYTE = 4;

  private final HeapAccount memory;
  private final ClusterControl cluster;
  private final OverviewSource source;
  private final NodeOverviewWriter own;
  private final ClusterSamples samples;
  private final ClusterEvents events = new ClusterEvents();
  private final Map<Long, Heard> heard = new HashMap<>();
  private long round;
  private long heldBytes;

  /**
   * The last reply of a node.
   *
   * @param next asks for what follows it
   * @param distance from the numbers of its samples to slots
   */
  private record Heard(
      String name, String version, OptionalInt level, OverviewRequest next, long distance) {}

  private record Arrival(byte[] reply, long atNanos) {}

  private record Answer(NodeOverview overview, long atNanos) {}

  OverviewCollector(ClusterControl cluster, NodeOverviewWriter own, HeapAccount memory) {
    this.memory = memory;
    this.cluster = cluster;
    this.own = own;
    source = cluster.overview();
    samples = new ClusterSamples(source.clock().nanos());
  }

  /** The number of the last round. */
  long round() {
    return round;
  }

  ClusterSamples samples() {
    return samples;
  }

  ClusterEvents events() {
    return events;
  }

  /** Blocks for a second at most, however many nodes are silent. */
  Overview collect(ClusterState state, long self) {
    try {
      return nextRound(state, self);
    } finally {
      memory.release(heldBytes);
      heldBytes = 0;
    }
  }

  private Overview nextRound(ClusterState state, long self) {
    round++;
    long began = source.clock().nanos();
    heard.keySet().removeIf(node -> state.node(node).isEmpty());
    // Without a meta leader this asks one node after the other, so the round doesn't wait for its
    // end.
    CompletableFuture<Optional<ObservedCluster>> observed =
        CompletableFuture.supplyAsync(cluster::clusterView, Thread::startVirtualThread)
            .completeOnTimeout(Optional.empty(), TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
    Map<Long, Answer> answers = ask(state, self, began + TIMEOUT_NANOS);
    answers.forEach(this::remember);
    List<OverviewNode> nodes = state.nodes().stream().map(node -> node(node, answers)).toList();
    Map<String, String> names =
        nodes.stream().collect(Collectors.toMap(node -> Labels.id(node.id()), OverviewNode::name));
    answers.forEach(
        (node, answer) -> events.add(node, answer.overview(), answer.atNanos(), names, round));
    samples.endRound(round, began);
    return Overview.of(state, observed.join(), self, nodes);
  }

  /** This node's own answer comes first. */
  private Map<Long, Answer> ask(ClusterState state, long self, long deadline) {
    Map<Long, CompletableFuture<Optional<Arrival>>> open = new LinkedHashMap<>();
    for (NodeInfo node : state.nodes()) {
      if (node.id() != self && levelOf(node.id()).isPresent()) {
        open.put(
            node.id(),
            source
                .ask(node.id(), request(node.id()), deadline)
                .thenApply(
                    reply -> reply.map(bytes -> new Arrival(bytes, source.clock().nanos()))));
      }
    }
    Map<Long, Answer> answers = new LinkedHashMap<>();
    answers.put(self, new Answer(own.write(request(self)), source.clock().nanos()));
    open.forEach(
        (node, arrival) ->
            arrival
                .join()
                .flatMap(found -> decode(node, found))
                .ifPresent(answer -> answers.put(node, answer)));
    return answers;
  }

  private OverviewRequest request(long node) {
    return heard(node).map(Heard::next).orElse(OverviewRequest.ALL);
  }

  /** Its memory counts, but is never refused: people look when a node is overloaded. */
  private Optional<Answer> decode(long node, Arrival arrival) {
    long bytes = (long) HEAP_BYTES_PER_BYTE * arrival.reply().length;
    memory.add(bytes);
    heldBytes += bytes;
    try {
      return Optional.of(new Answer(NodeOverview.decode(arrival.reply()), arrival.atNanos()));
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the overview of node " + Labels.id(node) + " is unreadable: " + e.getMessage());
      return Optional.empty();
    }
  }

  private void remember(long node, Answer answer) {
    NodeOverview told = answer.overview();
    Optional<Heard> before = heard(node).filter(last -> last.next().start() == told.start());
    OverviewRequest asked = before.map(Heard::next).orElse(OverviewRequest.ALL);
    long distance =
        samples.distance(
            told.uptimeMillis(),
            answer.atNanos(),
            before.stream().mapToLong(Heard::distance).findFirst());
    samples.add(told.samples(), distance, round);
    var next =
        new OverviewRequest(
            told.start(),
            told.samples().isEmpty() ? asked.sample() : told.samples().getLast().number(),
            told.events().isEmpty() ? asked.event() : told.events().getLast().number());
    heard.put(
        node,
        new Heard(told.status().name(), told.status().version(), levelOf(node), next, distance));
  }

  private OverviewNode node(NodeInfo info, Map<Long, Answer> answers) {
    Optional<Heard> last = heard(info.id());
    Optional<NodeOverview> told = Optional.ofNullable(answers.get(info.id())).map(Answer::overview);
    OptionalInt level = levelOf(info.id());
    OverviewNode.State state =
        told.map(answer -> OverviewNode.State.of(answer.status().phase()))
            .orElse(OverviewNode.State.SILENT);
    return new OverviewNode(
        info,
        last.map(Heard::name).orElseGet(() -> Runbook.likelyName(source.deployment(), info)),
        state,
        last.map(Heard::version),
        level.isPresent() ? level : last.map(Heard::level).orElse(level),
        told.map(NodeOverview::status),
        told.map(NodeOverview::uptimeMillis).orElse(0L),
        state == OverviewNode.State.SILENT
            ? silentMillis(info.id(), answers)
            : OptionalLong.empty(),
        Optional.ofNullable(cluster.health().byNode().get(info.id())));
  }

  private static OptionalLong silentMillis(long node, Map<Long, Answer> answers) {
    return answers.values().stream()
        .flatMap(answer -> Stream.ofNullable(answer.overview().status().silentMillis().get(node)))
        .mapToLong(millis -> millis)
        .min();
  }

  private OptionalInt levelOf(long node) {
    return cluster.levels().levelOf(node);
  }

  private Optional<Heard> heard(long node) {
    return Optional.ofNullable(heard.get(node));
  }
}
