package dev.kvorum.kvnode.http.overview;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.shard.replica.event.RecentEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The last events of all nodes, in the order of this node's time. Not thread-safe. */
final class ClusterEvents {

  /** All nodes notice within this time that one has gone or come back; one event says it. */
  private static final long SAME_NEWS_NANOS = Duration.ofSeconds(2).toNanos();

  private final List<Event> events = new ArrayList<>();

  /**
   * @param about the id of the node that has gone or come back
   * @param round in which it arrived
   */
  private record Event(
      String id,
      long atNanos,
      long node,
      String kind,
      boolean isTrouble,
      Optional<String> shard,
      Optional<String> about,
      String text,
      long round) {

    boolean repeats(Event other) {
      return node != other.node
          && kind.equals(other.kind)
          && about.equals(other.about)
          && Math.abs(atNanos - other.atNanos) < SAME_NEWS_NANOS;
    }
  }

  /**
   * @param atNanos when the reply arrived
   * @param names of nodes, by their ids as text
   */
  void add(long node, NodeOverview reply, long atNanos, Map<String, String> names, long round) {
    for (NodeOverview.Event told : reply.events()) {
      var text = new EventText(told.kind(), told.fields(), reply.status().name(), names);
      var event =
          new Event(
              Long.toHexString(node) + "-" + Long.toHexString(reply.start()) + "-" + told.number(),
              atNanos - TimeUnit.MILLISECONDS.toNanos(told.ageMillis()),
              node,
              told.kind().intern(),
              text.isTrouble(),
              text.field("shard"),
              text.field("node").filter(_ -> told.kind().startsWith("node-")),
              text.sentence(),
              round);
      if (event.about().isEmpty() || events.stream().noneMatch(event::repeats)) {
        insert(event);
      }
    }
    events.subList(0, Math.max(0, events.size() - RecentEvents.EVENTS_MAX)).clear();
  }

  /** Those that have arrived after a round, oldest first. */
  ArrayNode json(long afterRound, long nowNanos) {
    ArrayNode json = Json.array();
    events.stream()
        .filter(event -> event.round() > afterRound)
        .forEach(event -> json.add(json(event, nowNanos)));
    return json;
  }

  private void insert(Event event) {
    int index = events.size();
    while (index > 0 && events.get(index - 1).atNanos() - event.atNanos() > 0) {
      index--;
    }
    events.add(index, event);
  }

  private static ObjectNode json(Event event, long nowNanos) {
    ObjectNode json =
        Json.object()
            .put("id", event.id())
            .put("ageMillis", TimeUnit.NANOSECONDS.toMillis(nowNanos - event.atNanos()))
            .put("node", Labels.id(event.node()))
            .put("kind", event.kind())
            .put("severity", event.isTrouble() ? "warning" : "info");
    event.shard().ifPresent(shard -> json.put("shard", shard));
    event.about().ifPresent(node -> json.put("about", node));
    return json.put("text", event.text());
  }
}
