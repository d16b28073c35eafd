package dev.kvorum.operator.live;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.live.FakeNodes.Answer;
import java.util.SortedMap;
import java.util.TreeMap;

/** Standbys behind the nodes' admin ports. A test plays their copier. */
public final class FakeStandbys {
  private final SortedMap<Integer, ObjectNode> standbys = new TreeMap<>();

  /** Makes a standby of the keyspace {@code orders}, or changes its phase. */
  public synchronized void set(int id, String phase) {
    ObjectNode standby = standbys.computeIfAbsent(id, _ -> JsonNodeFactory.instance.objectNode());
    standby.put("id", Integer.toString(id)).put("name", "orders").put("phase", phase);
    standby.put("dataAtMillis", 1_800_000_000_000L).put("lagMillis", 2100);
    standby.putObject("source").put("name", "orders");
  }

  public synchronized void failSwitch(int id, String why) {
    standbys.get(id).put("phase", "following").put("switchFailure", why);
  }

  synchronized Answer list() {
    ObjectNode list = JsonNodeFactory.instance.objectNode();
    list.putArray("standbys").addAll(standbys.values());
    return new Answer(200, list.toString());
  }

  synchronized Answer change(String id, String what) {
    ObjectNode standby = standbys.get(Integer.parseInt(id));
    if (standby.path("phase").asText().equals("copying")) {
      return Answer.problem(409, "it has no complete copy yet");
    }
    boolean isSwitch = what.equals("switch");
    standby.put("phase", isSwitch ? "switching" : "forced").remove("switchFailure");
    standby.put("switches", standby.path("switches").asInt() + (isSwitch ? 1 : 0));
    return new Answer(200, standby.toString());
  }
}
