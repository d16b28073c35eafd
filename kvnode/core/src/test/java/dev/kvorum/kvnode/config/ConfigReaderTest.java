package dev.kvorum.kvnode.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.access.AllowedSites;
import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.control.bootstrap.BootstrapPlan;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.kube.KubeCluster;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.peer.PeerAddress;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigReaderTest {

  @TempDir private Path folder;

  @Test
  void withoutAnySettingTheDefaultsHold() {
    NodeConfig config = ConfigReader.read(Map.of(), Map.of());
    assertEquals("data", config.name());
    assertEquals(8080, config.clientPort());
    assertEquals(SyncPolicy.ALWAYS, config.sync());
    assertEquals(Optional.empty(), config.clusterFile());
    assertEquals(Duration.ofSeconds(5), config.requestTimeout());
    assertEquals(64 << 20, config.blockCacheBytes());
    assertEquals(new TracingConfig(Duration.ofMillis(500), Optional.empty(), 0), config.tracing());
  }

  @ParameterizedTest
  @CsvSource({
    "http://collector:4318, http://collector:4318/v1/traces",
    "http://collector:4318/, http://collector:4318/v1/traces",
    "https://collector/otlp/v1/traces, https://collector/otlp/v1/traces"
  })
  void aCollectorWithoutAPathGetsTheUsualOne(String given, URI used) {
    NodeConfig config = ConfigReader.read(Map.of("tracing-endpoint", given), Map.of());
    assertEquals(Optional.of(used), config.tracing().endpoint());
  }

  @Test
  void theOutageLimitHasTheDefaultOfTheSimulationUnlessItIsSet() {
    assertEquals(
        ClusterClock.DEFAULT_OUTAGE_LIMIT, ConfigReader.read(Map.of(), Map.of()).outageLimit());
    assertEquals(
        Duration.ofHours(6),
        ConfigReader.read(Map.of("outage-limit", "6h"), Map.of()).outageLimit());
  }

  @Test
  void backgroundWorkHasARateOnlyIfOneIsSet() {
    assertEquals(
        OptionalLong.empty(), ConfigReader.read(Map.of(), Map.of()).backgroundBytesPerSecond());
    assertEquals(
        OptionalLong.of(50 << 20),
        ConfigReader.read(Map.of("background-rate", "50Mi"), Map.of()).backgroundBytesPerSecond());
  }

  @ParameterizedTest
  @CsvSource({"off, 0", "false, 0", "5s, 5", "20s, 20"})
  void theWarmUpCanBeShortenedOrTurnedOff(String given, int seconds) {
    assertEquals(
        Duration.ofSeconds(seconds),
        ConfigReader.read(Map.of("warm-up", given), Map.of()).warmUp());
  }

  @Test
  void aNodeMayBeToldWhereToJoinAndWhereItStands() {
    NodeConfig config =
        ConfigReader.read(
            Map.of("join", "a:1, [::1]:2", "ordinal", "3", "dead-after", "5s"),
            Map.of("KVORUM_ZONE", "east"));
    assertEquals(List.of(new PeerAddress("a", 1), new PeerAddress("::1", 2)), config.join());
    assertEquals(OptionalInt.of(3), config.ordinal());
    assertEquals("east", config.zone());
    assertEquals(Duration.ofSeconds(5), config.deadAfter());
    NodeConfig without = ConfigReader.read(Map.of(), Map.of());
    assertEquals(List.of(), without.join());
    assertEquals(BalancerLimits.DEFAULT.deadAfterMillis(), without.deadAfter().toMillis());
  }

  @Test
  void nodesMayBeToldToFormACluster() {
    BootstrapPlan plan =
        ConfigReader.read(
                Map.of("form", "db1, 10.0.0.2:7, ::1, [fe80::1]"),
                Map.of("KVORUM_FORM_SHARDS", "8"))
            .form()
            .orElseThrow();
    assertEquals("[db1:7080, 10.0.0.2:7, [::1]:7080, [fe80::1]:7080]", plan.nodes().toString());
    assertEquals(new BootstrapPlan(plan.nodes(), 8, EngineKind.ROCKSDB, 3), plan);
    var two = Map.of("form", "a,b", "form-engine", "lmdb");
    assertEquals(1, ConfigReader.read(two, Map.of()).form().orElseThrow().replicationFactor());
    assertEquals(Optional.empty(), ConfigReader.read(Map.of(), Map.of()).form());
    assertSays(Map.of("form", "a,b", "join", "c"), Map.of(), "leave 'form' or 'join' out");
    for (String wrong : List.of("", "a:7080 b:7080", "http://a:7080", "a;b:1")) {
      assertSays(Map.of("form", wrong), Map.of(), "is not a list of addresses");
    }
    assertSays(
        Map.of("form-engine", "lmdb"), Map.of(), "form-engine 'lmdb' has no effect without 'form'");
    assertSays(Map.of("form", "a,b,a:7080"), Map.of(), "names each node once");
    assertSays(
        Map.of("form", "a,b,c,d", "form-replication-factor", "2"), Map.of(), "'2' is not odd");
    assertSays(Map.of("form", "a,b,c", "form-replication-factor", "5"), Map.of(), "from 1 to 3");
  }

  @Test
  void webPagesOfOtherSitesAreAllowedByTheirOrigin() {
    AllowedSites sites =
        ConfigReader.read(
                Map.of(
                    "allowed-hosts", "localhost, my_host.example",
                    "allowed-origins", "https://app.example, http://[::1]:3000"),
                Map.of())
            .sites();
    assertEquals(List.of("localhost", "my_host.example"), sites.hosts());
    assertEquals(List.of("https://app.example", "http://[::1]:3000"), sites.origins());
    assertEquals(
        AllowedSites.DEFAULT, ConfigReader.read(Map.of("host", "0.0.0.0"), Map.of()).sites());
  }

  @Test
  void kubernetesDiscoveryNeedsAClusterNameAndRejectsStaticSettings() {
    Map<String, String> pod =
        Map.of(
            "KVORUM_DISCOVERY", "kubernetes",
            "KVORUM_NAMESPACE", "stores",
            "KVORUM_CLUSTER_NAME", "demo");
    NodeConfig config = ConfigReader.read(Map.of(), pod);
    assertEquals(Optional.of(new KubeCluster("stores", "demo")), config.kubernetes());
    assertEquals(Optional.empty(), ConfigReader.read(Map.of(), Map.of()).kubernetes());
    assertSays(Map.of("join", "a:1"), pod, "leave 'join' out");
    assertSays(Map.of("cluster-file", "c.json"), pod, "leave 'cluster-file' out");
    assertSays(Map.of("namespace", "a.b"), pod, "flag --namespace: namespace 'a.b' is not a name");
    assertSays(Map.of("discovery", "kubernetes"), Map.of(), "'' is not a name of a-z");
    assertSays(Map.of("discovery", "dns"), Map.of(), "'dns' is not static or kubernetes");
  }

  @Test
  void theEnvironmentWinsOverTheFileAndAFlagOverBoth() throws IOException {
    Map<String, String> flags =
        new HashMap<>(file("client-port: 1\nadmin-port: 1\npeer-port: 1\n"));
    flags.put("client-port", "3");
    NodeConfig config =
        ConfigReader.read(
            flags, Map.of("KVORUM_CLIENT_PORT", "2", "KVORUM_ADMIN_PORT", "2", "PATH", "/bin"));
    assertEquals(3, config.clientPort());
    assertEquals(2, config.adminPort());
    assertEquals(1, config.peerPort());
  }

  @Test
  void aFileThatSetsNothingChangesNothing() throws IOException {
    for (String text : List.of("", "# nothing\n")) {
      assertEquals(64 << 20, ConfigReader.read(file(text), Map.of()).blockCacheBytes());
    }
  }

  @Test
  void anUnknownNameIsRefusedWithItsSourceAndTheNearestKnownOne() throws IOException {
    assertSays(
        file("client-prot: 1\n"),
        Map.of(),
        "kvorum.yaml",
        "'client-prot'",
        "did you mean 'client-port'?");
    assertSays(
        Map.of(),
        Map.of("KVORUM_SINC", "always"),
        "environment KVORUM_SINC",
        "did you mean 'sync'?");
    assertSays(Map.of("dat", "x"), Map.of(), "flag --dat", "did you mean 'data'?");
  }

  @Test
  void aTildeIsTheHomeDirectory() throws IOException {
    file("data: ~/node");
    NodeConfig config =
        ConfigReader.read(Map.of("config", "~/kvorum.yaml"), Map.of("HOME", folder.toString()));
    assertEquals(folder.resolve("node"), config.data());
  }

  @Test
  void theLaunchersEnvironmentVariableIsAccepted() {
    assertEquals(
        8080, ConfigReader.read(Map.of(), Map.of("KVORUM_JAVA_OPTS", "-Xmx1g")).clientPort());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "client-port | 65536 | a port from 0",
        "admin-port | -1 | a port from 0",
        "peer-port | http | a port from 0",
        "join | a b | a list of addresses",
        "form | a,b:0 | a list of addresses",
        "form-shards | 257 | a number from 1 to 256",
        "form-engine | rocks | rocksdb, lmdb, leveldb or memory",
        "join | a:1,b:0 | a list of addresses",
        "ordinal | first | a number from 0",
        "dead-after | 0s | a duration above zero",
        "slow-request | 500 | a duration above zero",
        "outage-limit | 45 | a duration with its unit, from a minute to a year",
        "outage-limit | 366d | a duration with its unit, from a minute to a year",
        "background-rate | 512Ki | auto, or the bytes of a second from 1Mi on",
        "background-rate | fast | auto, or the bytes of a second from 1Mi on",
        "warm-up | 21s | auto, off, or a duration up to 20s",
        "warm-up | 0s | auto, off, or a duration up to 20s",
        "tracing-ratio | 1.5 | a number from 0 to 1",
        "tracing-ratio | NaN | a number from 0 to 1",
        "tracing-endpoint | collector:4318 | the URL of a collector",
        "tracing-endpoint | http://collector:99999 | the URL of a collector",
        "tracing-endpoint | http:// | the URL of a collector",
        "sweep-interval | 60 | a duration above zero",
        "sync | sometimes | always, interval or never",
        "sync-interval | 100 | a duration above zero with its unit",
        "request-timeout | 0s | a duration above zero",
        "drain-timeout | 25h | up to a day",
        "idle-timeout | 60 | a duration above zero",
        "join | http://a:7081/ | a list of addresses of peers, as 10.0.0.1,",
        "advertise | http://db1:7080 | one name or IP address",
        "allowed-hosts | http://a | a list of host names without ports",
        "allowed-hosts | a:8080 | a list of host names without ports",
        "allowed-origins | app.example | a list of origins",
        "allowed-origins | https://app.example/ | a list of origins",
        "block-cache | 1GB | a size with its unit",
        "write-buffers | -1Mi | a size with its unit",
        "data | '' | a path",
        "host | ' ' | an address to listen on",
      })
  void everyWrongValueIsNamedWithItsSource(String name, String wrong, String allowed)
      throws IOException {
    assertSays(
        Map.of(name, wrong),
        Map.of(),
        "flag --%1$s: %1$s '%2$s' is not".formatted(name, wrong),
        allowed);
    String variable = "KVORUM_" + name.toUpperCase(java.util.Locale.ROOT).replace('-', '_');
    assertSays(Map.of(), Map.of(variable, wrong), "environment " + variable, allowed);
    assertSays(file(name + ": '" + wrong + "'\n"), Map.of(), "file ", "kvorum.yaml", allowed);
  }

  @Test
  void aFileThatIsNamedHasToBeThereAndToBeLinesOfValues() throws IOException {
    assertSays(
        Map.of("config", "/nowhere/kvorum.yaml"),
        Map.of(),
        "/nowhere/kvorum.yaml",
        "can't be read");
    assertSays(file("- a\n- b\n"), Map.of(), "lines of 'name: value'");
    assertSays(
        file("client-port: [1, 2]\n"), Map.of(), "'client-port' must have exactly one value");
    assertSays(file("client-port:\n"), Map.of(), "'client-port' must have exactly one value");
    assertSays(file("client-port: {\n"), Map.of(), "can't be read");
    assertEquals(8080, ConfigReader.read(file("# nothing\n"), Map.of()).clientPort());
  }

  @Test
  void syncByIntervalTakesItsInterval() {
    NodeConfig config =
        ConfigReader.read(Map.of("sync", "interval", "sync-interval", "20ms"), Map.of());
    assertEquals(SyncPolicy.every(Duration.ofMillis(20)), config.sync());
    assertEquals("interval 20ms", config.syncText());
  }

  @Test
  void aNodeIsCalledLikeItsDataDirectoryUnlessItHasAName() {
    assertEquals("node-7", ConfigReader.read(Map.of("data", "/var/lib/node-7/"), Map.of()).name());
    assertEquals(
        "seven", ConfigReader.read(Map.of("data", "/x", "name", "seven"), Map.of()).name());
    assertEquals("root", ConfigReader.read(Map.of("data", "/"), Map.of()).name());
  }

  @Test
  void quantitiesHaveUnits() {
    assertEquals(Optional.of(Duration.ofMillis(500)), Quantities.duration("500ms"));
    assertEquals(Optional.of(Duration.ofSeconds(30)), Quantities.duration("30s"));
    assertEquals(Optional.of(Duration.ofMinutes(2)), Quantities.duration("2m"));
    assertEquals(Optional.of(Duration.ofDays(1)), Quantities.duration("24h"));
    assertEquals(Optional.of(Duration.ofDays(1)), Quantities.duration("1d"));
    for (String wrong :
        List.of(
            "",
            "5",
            "s",
            "-1s",
            "1,5s",
            "2d",
            "0ms",
            "1441m",
            "999999999h",
            "9999999999s",
            " 1s")) {
      assertEquals(Optional.empty(), Quantities.duration(wrong), wrong);
    }
    assertEquals(Optional.of(1L), Quantities.bytes("1"));
    assertEquals(Optional.of(64L << 10), Quantities.bytes("64Ki"));
    assertEquals(Optional.of(64L << 20), Quantities.bytes("64Mi"));
    assertEquals(Optional.of(999_999_999L << 30), Quantities.bytes("999999999Gi"));
    assertEquals(Optional.of(9_999_999_999L), Quantities.bytes("9999999999"));
    for (String wrong : List.of("", "Mi", "1K", "1MB", "-1", "1.5Gi", "1 Mi", "9999999999Gi")) {
      assertEquals(Optional.empty(), Quantities.bytes(wrong), wrong);
    }
  }

  private Map<String, String> file(String content) throws IOException {
    Path file = folder.resolve("kvorum.yaml");
    Files.writeString(file, content);
    return Map.of("config", file.toString());
  }

  private static void assertSays(
      Map<String, String> flags, Map<String, String> environment, String... words) {
    var refused = assertThrows(ConfigException.class, () -> ConfigReader.read(flags, environment));
    for (String word : words) {
      assertTrue(
          refused.getMessage().contains(word), () -> refused.getMessage() + " lacks " + word);
    }
  }
}
