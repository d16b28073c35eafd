package dev.kvorum.kvnode.http.overview;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.http.metrics.LoadSample;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * What a node says of itself: the reply to an {@link dev.kvorum.kvnode.overview.OverviewRequest}.
 * It travels as JSON. Unknown members are ignored, so a later version may add some.
 *
 * @param start tells this start of the node from its others
 * @param samples those that the request lacks, as are {@code events}
 */
record NodeOverview(
    long start, long uptimeMillis, Status status, List<LoadSample> samples, List<Event> events) {

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .build();

  /**
   * @param detail what it waits for
   * @param diskLowBytes the free space below which it refuses puts
   * @param heapUsed the used part of each share that fills over time, from 0 to 1
   * @param certificate one with TLS, else none
   * @param silentMillis by the id of each node that it no longer hears
   * @param replicas by shard
   * @param sweepAgeMillis by shard, of the leaderless replicas that have swept
   * @param time always one; the JSON has it in a list
   * @param admin its admin port; none on Kubernetes, or if the node doesn't know feature level 8
   */
  record Status(
      String name,
      String version,
      NodeControl.Phase phase,
      String detail,
      NodeControl.Storage storage,
      long diskLowBytes,
      Map<String, Double> heapUsed,
      List<Certificate> certificate,
      LoadSample lastMinute,
      Map<Long, Long> silentMillis,
      Map<Long, Replica> replicas,
      Map<Long, Long> sweepAgeMillis,
      List<TimeStatus> time,
      List<RefusedCopy> refusedCopies,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<Deployment.AdminPort> admin) {}

  /**
   * @param problem why the node can't use its files; empty if it can
   */
  record Certificate(String serial, long expiresInMillis, long caExpiresInMillis, String problem) {}

  /**
   * @param leader its node, or {@link
   *     dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen#NO_LEADER}
   * @param lagByNode on the leader, the entries that each replica lacks that it hears
   * @param lockMillis on the leader, the age of the oldest lock that stays; otherwise 0
   * @param lockHome the shard that has to decide on that lock
   */
  record Replica(
      long term,
      long leader,
      long commit,
      long applied,
      long bytes,
      Map<Long, Long> lagByNode,
      long lockMillis,
      long lockHome) {}

  /**
   * As {@link dev.kvorum.kvnode.shard.replica.event.RecentEvents.Event}, without this node's clock.
   */
  record Event(long number, long ageMillis, String kind, String fields) {}

  byte[] encode() {
    try {
      return JSON.writeValueAsBytes(this);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static NodeOverview decode(byte[] reply) throws IOException {
    return JSON.readValue(reply, NodeOverview.class);
  }
}
