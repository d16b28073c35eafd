package dev.kvorum.kvnode.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.BootstrapRecord.Member;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.PeerAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class AdvertisedAddressTest {

  private static final ClusterState KNOWN =
      ClusterMap.initialState(
          new BootstrapRecord(
              BootstrapRecord.FORMAT,
              new UUID(1, 2),
              List.of(new Member(0, 1, "db1:7080"), new Member(1, 2, "127.0.0.1:7081")),
              1,
              1,
              EngineKind.MEMORY));

  @Test
  void aConfiguredAddressWins() {
    assertEquals("db9:7", address(Map.of("advertise", "db9", "host", "0.0.0.0")));
    assertEquals("10.0.0.9:7", address(Map.of("host", "10.0.0.9")));
  }

  @Test
  void aNodeIsWhereItHasFoundItselfAndStaysThere() {
    Map<String, String> flags = Map.of("host", "0.0.0.0", "form", "db1,db2");
    var found = Optional.of(new PeerAddress("db2", 7080));
    assertEquals("db2:7080", own(flags).resolve(found, Optional.empty()).toString());
    assertEquals("db1:7080", own(flags).resolve(Optional.empty(), Optional.of(KNOWN)).toString());
  }

  @Test
  void whereItWasIsNoReasonToStayThereWhenItMoves() {
    Map<String, String> flags = Map.of("host", "10.0.0.9", "join", "db1,db2");
    assertEquals("10.0.0.9:7", own(flags).resolve(Optional.empty(), Optional.of(KNOWN)).toString());
  }

  /** Other nodes would connect to themselves. */
  @Test
  void allInterfacesAreNoAddress() {
    for (String host : List.of("0.0.0.0", "::", "[::]", "0:0:0:0:0:0:0:0", "0")) {
      assertEquals("127.0.0.1:7", address(Map.of("host", host, "join", "127.0.0.1:1")));
    }
    assertEquals(
        "127.0.0.1:7",
        own(Map.of("host", "0.0.0.0")).resolve(Optional.empty(), Optional.of(KNOWN)).toString());
  }

  /** Nodes of 0.1.0 may have registered a wildcard address, to which the route is loopback. */
  @Test
  void othersThatAreAtAllInterfacesLeadNowhere() throws SocketException {
    Optional<String> network =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(Inet4Address.class::isInstance)
            .filter(address -> !address.isLoopbackAddress())
            .map(InetAddress::getHostAddress)
            .findFirst();
    assumeTrue(network.isPresent(), "this machine has a network");
    var told =
        new BootstrapRecord(
            BootstrapRecord.FORMAT,
            new UUID(1, 2),
            List.of(new Member(0, 2, "0.0.0.0:7080"), new Member(1, 3, "127.0.0.1:7081")),
            1,
            1,
            EngineKind.MEMORY);
    assertEquals(
        network.get() + ":7",
        own(Map.of("host", "0.0.0.0", "join", network.get()))
            .resolve(Optional.empty(), Optional.of(ClusterMap.initialState(told)))
            .toString());
  }

  private static String address(Map<String, String> flags) {
    return own(flags).resolve(Optional.empty(), Optional.empty()).toString();
  }

  private static AdvertisedAddress own(Map<String, String> flags) {
    return new AdvertisedAddress(ConfigReader.read(flags, Map.of()), 1, 7);
  }
}
