package dev.kvorum.operator.live;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.api.OperatorVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A fake cluster behind the nodes' admin ports: members join, are drained and leave. Like real
 * nodes it refuses to remove a member that has replicas or still runs.
 */
final class FakeNodes {

  private static final JsonMapper JSON = new JsonMapper();
  private static final int REPLICAS = 4;

  /** A node's disk, which outlives its pod. */
  static final class Disk {

    private final String node;
    private final int ordinal;
    private boolean member;
    private boolean draining;
    private int replicas;

    Disk(String node, int ordinal) {
      this.node = node;
      this.ordinal = ordinal;
    }

    String node() {
      return node;
    }
  }

  record Answer(int status, String body) {
    static Answer problem(int status, String detail) {
      return new Answer(
          status,
          JSON.createObjectNode()
              .put("type", "urn:kvorum:problem:fake")
              .put("detail", detail)
              .toString());
    }
  }

  /** The bootstrap record's text, as nodes read it from the API server. */
  private final Supplier<Optional<String>> record;

  private final SortedMap<String, Disk> members = new TreeMap<>();
  private final Map<String, Boolean> running = new TreeMap<>();
  private final List<String> changes = new ArrayList<>();
  private final FakeKeyspaces keyspaces = new FakeKeyspaces();
  private final FakeTopology topology = new FakeTopology();
  private final FakeRestores restores = new FakeRestores();
  private final FakeStandbys standbys = new FakeStandbys();
  private final FakeUsers users = new FakeUsers();
  private Optional<JsonNode> formed = Optional.empty();
  private int shardsWanted;
  private int looks;
  private boolean holdsReplicas;
  private boolean coordinatorHeard = true;

  FakeNodes(Supplier<Optional<String>> record) {
    this.record = record;
  }

  /** While true, a node that is drained keeps its replicas. */
  synchronized void holdReplicas(boolean hold) {
    holdsReplicas = hold;
    members.values().forEach(this::empty);
  }

  /** While true, no node reaches the coordinator. */
  synchronized void loseSight(boolean lost) {
    coordinatorHeard = !lost;
  }

  /** Requests with changes, as METHOD path, in order. */
  synchronized List<String> changes() {
    return List.copyOf(changes);
  }

  synchronized void forgetChanges() {
    changes.clear();
  }

  /** How often the cluster's state was read. */
  synchronized int looks() {
    return looks;
  }

  synchronized List<Integer> ordinals() {
    return members.values().stream().map(disk -> disk.ordinal).sorted().toList();
  }

  synchronized void runs(Disk disk, boolean runs) {
    running.put(disk.node(), runs);
  }

  FakeTopology topology() {
    return topology;
  }

  FakeUsers users() {
    return users;
  }

  FakeRestores restores() {
    return restores;
  }

  FakeStandbys standbys() {
    return standbys;
  }

  FakeKeyspaces keyspaces() {
    return keyspaces;
  }

  synchronized Answer answer(Disk self, String method, String path, byte[] body)
      throws IOException {
    join(self);
    if (!method.equals("GET")) {
      changes.add(method + " " + path);
    }
    String[] words = path.substring(1).split("/");
    if (words[1].equals("keyspaces")) {
      return words.length == 2 ? keyspaces.list() : keyspaces.answer(method, words[2], body);
    }
    if (words[1].equals("users") || words[1].equals("tokens")) {
      return users.answer(method, List.of(words).subList(1, words.length), body);
    }
    return switch (method + " " + words[1]) {
      case "GET status" -> new Answer(200, status(self));
      case "GET cluster" -> new Answer(200, cluster());
      case "GET upgrade" ->
          new Answer(200, "{\"level\":%d}".formatted(OperatorVersion.OLDEST_LEVEL));
      case "GET overview" -> new Answer(200, "{\"answeredBy\":\"1\",\"warnings\":[]}");
      case "GET restores" -> restores.answer();
      case "GET standbys" -> standbys.list();
      case "POST standbys" -> standbys.change(words[2], words[3]);
      case "GET operations" -> new Answer(200, "{\"running\":[],\"ended\":[]}");
      case "PUT topology" -> topology.put(body);
      case "POST nodes" -> change(members.get(words[2]), words[3]);
      case "DELETE nodes" -> leave(members.get(words[2]));
      default -> Answer.problem(404, "not pretended: " + path);
    };
  }

  private void join(Disk self) throws IOException {
    Optional<String> text = self.member ? Optional.empty() : record.get();
    if (text.isEmpty()) {
      return;
    }
    JsonNode found = JSON.readTree(text.get());
    if (formed.filter(known -> id(known).equals(id(found))).isEmpty()) {
      formed = Optional.of(found);
      shardsWanted = found.path("shards").asInt();
      members.clear();
    }
    self.member = true;
    self.replicas = REPLICAS;
    members.put(self.node(), self);
  }

  private static String id(JsonNode record) {
    return record.path("clusterId").asText();
  }

  private Answer change(Disk node, String what) {
    if (node == null) {
      return Answer.problem(404, "no such node");
    }
    node.draining = what.equals("drain") || node.draining && !what.equals("undrain");
    empty(node);
    return new Answer(
        200, what.equals("permit") ? "{\"safe\":true}" : "{\"ordinal\":" + node.ordinal + "}");
  }

  private void empty(Disk node) {
    node.replicas = !node.draining ? REPLICAS : holdsReplicas ? node.replicas : 0;
  }

  private Answer leave(Disk node) {
    if (node == null) {
      return Answer.problem(404, "no such node");
    }
    if (!node.draining || node.replicas > 0 || running.getOrDefault(node.node(), false)) {
      return Answer.problem(409, "the node is in use");
    }
    members.remove(node.node());
    return new Answer(200, "{\"removed\":\"" + node.node() + "\"}");
  }

  private String status(Disk self) {
    ObjectNode json = JSON.createObjectNode().put("nodeId", self.node()).put("version", "pretend");
    json.put("phase", self.member ? "ready" : "waiting-to-join");
    json.putObject("storage").put("empty", !self.member);
    if (self.member) {
      json.put("clusterId", formed.orElseThrow().path("clusterId").asText());
    }
    return json.toString();
  }

  private String cluster() {
    looks++;
    JsonNode record = formed.orElseThrow();
    ObjectNode json = JSON.createObjectNode();
    json.put("clusterId", record.path("clusterId").asText());
    json.put("version", 1).put("conductorHeard", coordinatorHeard);
    json.putArray("keyspaces")
        .addObject()
        .put("name", "default")
        .put("engine", record.path("engine").asText())
        .put(
            "replicationFactor",
            keyspaces
                .number("default", "replicationFactor")
                .orElse(record.path("replicationFactor").asInt()))
        .put("replicationPending", keyspaces.number("default", "replicationPending").orElse(0))
        .put("shards", shardsWanted)
        .put("shardsWanted", shardsWanted);
    var nodes = json.putArray("nodes");
    for (Disk disk : members.values()) {
      nodes
          .addObject()
          .put("id", disk.node())
          .put("ordinal", disk.ordinal)
          .put("zone", topology.machineOf(disk.ordinal))
          .put("state", disk.draining ? "draining" : "member")
          .put("reachable", running.getOrDefault(disk.node(), false))
          .put("replicas", disk.replicas)
          .put("leaders", 1);
    }
    topology.addTo(json);
    json.putArray("shards");
    json.putArray("operations");
    json.putArray("waiting");
    return json.toString();
  }
}
