package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.BootstrapRecord.Member;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class JoinClientTest {

  private static final UUID OWN = new UUID(1, 1);
  private static final UUID OTHER = new UUID(2, 2);
  private static final long NEWCOMER = 7;

  private final List<PeerAddress> known = new ArrayList<>();
  private final List<PeerAddress> asked = new ArrayList<>();
  private final List<ClusterState> takenIn = new ArrayList<>();
  private long now;

  @Test
  void anotherClusterThanTheNamedOneIsDeclined() {
    known.add(at("a"));
    JoinClient joinClient = joining(Optional.of(OWN), OTHER);
    tick(joinClient, 3);
    assertEquals(List.of(), takenIn);
    assertTrue(joinClient.detail().contains(OTHER.toString()), joinClient.detail());
  }

  @Test
  void theNamedClusterIsJoinedAndAnyWhereNoneIsNamed() {
    known.add(at("a"));
    tick(joining(Optional.of(OWN), OWN), 3);
    tick(joining(Optional.empty(), OTHER), 3);
    assertEquals(List.of(OWN, OTHER), takenIn.stream().map(ClusterState::clusterId).toList());
  }

  @Test
  void addressesMayComeLaterAndChange() {
    JoinClient joinClient = joining(Optional.of(OWN), OTHER);
    tick(joinClient, 2);
    assertEquals(List.of(), asked);
    assertTrue(joinClient.detail().contains("knows no address"), joinClient.detail());
    known.add(at("a"));
    tick(joinClient, 2);
    known.set(0, at("b"));
    tick(joinClient, 2);
    assertEquals(List.of(at("a"), at("a"), at("b"), at("b")), asked);
  }

  /** Asks the known addresses, where nodes of one cluster accept it at once. */
  private JoinClient joining(Optional<UUID> wanted, UUID there) {
    var who = new NodeJoined(NEWCOMER, 0, 1, "n:1", "");
    return new JoinClient(
        who,
        wanted,
        () -> List.copyOf(known),
        (address, _, handler) -> {
          asked.add(address);
          handler.answered(
              new PeerResponse.Replied(new JoinResponse.Joined(cluster(there)).encode()));
        },
        takenIn::add);
  }

  private void tick(JoinClient joinClient, int times) {
    for (int i = 0; i < times; i++) {
      now += Duration.ofSeconds(1).toNanos();
      joinClient.tick(now);
    }
    joinClient.tick(now); // hears the last answer
  }

  private static ClusterState cluster(UUID id) {
    var nodes = List.of(new Member(0, NEWCOMER, "n:1"));
    return ClusterMap.initialState(
        new BootstrapRecord(BootstrapRecord.FORMAT, id, nodes, 1, 1, EngineKind.MEMORY));
  }

  private static PeerAddress at(String host) {
    return new PeerAddress(host, 1);
  }
}
