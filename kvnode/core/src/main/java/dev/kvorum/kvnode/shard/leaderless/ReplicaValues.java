package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What some replicas have answered about the same keys. A key is given by its place in the request.
 *
 * @param answers by node
 */
record ReplicaValues(Map<Long, ReplicaReply> answers) {

  static List<RegisterValue> of(ReplicaReply answer) {
    return ((ReplicaReply.Found) answer).values();
  }

  /** How many of the first keys all replicas have answered for; at least one replica has. */
  int keyCount() {
    int count = Integer.MAX_VALUE;
    for (ReplicaReply answer : answers.values()) {
      count = Math.min(count, of(answer).size());
    }
    return count;
  }

  RegisterValue value(long node, int key) {
    return of(Objects.requireNonNull(answers.get(node))).get(key);
  }

  RegisterValue newest(int key) {
    return answers.values().stream()
        .map(answer -> of(answer).get(key))
        .max(Comparator.comparingLong(RegisterValue::version))
        .orElseThrow();
  }

  boolean has(long node, int key, RegisterValue value) {
    return answers.containsKey(node) && value(node, key).version() == value.version();
  }

  boolean allHave(int key, RegisterValue value) {
    for (ReplicaReply answer : answers.values()) {
      if (of(answer).get(key).version() != value.version()) {
        return false;
      }
    }
    return true;
  }
}
