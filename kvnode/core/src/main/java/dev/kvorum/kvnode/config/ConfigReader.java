package dev.kvorum.kvnode.config;

import dev.kvorum.kvnode.access.AllowedSites;
import dev.kvorum.kvnode.control.bootstrap.BootstrapPlan;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.rocksdb.RocksDbOptions;
import dev.kvorum.kvnode.kube.KubeCluster;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaThreads;
import dev.kvorum.kvnode.text.TildePath;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reads a node's configuration: {@code kvorum.yaml}, then the environment, then flags. A name is
 * {@code client-port} in the file and as a flag, {@code KVORUM_CLIENT_PORT} in the environment.
 */
public final class ConfigReader {

  private static final String SMALL_NUMBER = "[0-9]{1,6}";

  /** At a lower rate, the senders of snapshots would take a resting receiver for dead. */
  private static final long BACKGROUND_RATE_MIN = 1 << 20;

  private static final String PREFIX = "KVORUM_";
  private static final int REPLICA_THREADS_MAX = 64;
  private static final int REPLICAS_USUAL = 3;

  private static final String ADDRESSES =
      "a list of addresses of peers, as 10.0.0.1,10.0.0.2:7080,db3";

  /** Environment variables of the launcher and the client, which nodes ignore. */
  private static final Set<String> NOT_FOR_NODES =
      Set.of(
          "java-opts",
          "endpoints",
          "admin",
          "ca",
          "cert",
          "key",
          "ca-pem",
          "token",
          "token-file",
          "connect-wait",
          "lock-token");

  private final Map<String, Setting> given = new TreeMap<>();
  private final SettingSources sources = new SettingSources(given);
  private final Map<String, String> environment;

  private ConfigReader(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * @throws ConfigException for an unknown setting or an invalid value
   */
  public static NodeConfig read(Map<String, String> flags, Map<String, String> environment) {
    var reader = new ConfigReader(environment);
    Map<String, Setting> overrides = overrides(flags, environment);
    Optional.ofNullable(overrides.get("config")).ifPresent(named -> reader.set("config", named));
    Optional<ConfigFile> file = reader.file();
    file.ifPresent(reader::setAll);
    overrides.forEach(reader::set);
    NodeConfig config = reader.config();
    reader.requireDistinctPorts(config);
    reader.requireMemoryForRocksDb(config);
    Setting data = reader.given.get("data");
    if (data != null && !overrides.containsKey("data")) {
      MisreadDataPath.check(file.orElseThrow(), data, Path.of(""));
    }
    return config;
  }

  /** The settings that win over the file. */
  private static Map<String, Setting> overrides(
      Map<String, String> flags, Map<String, String> environment) {
    Map<String, Setting> overrides = new LinkedHashMap<>();
    environment.forEach(
        (variable, value) -> {
          if (variable.startsWith(PREFIX)) {
            String name =
                variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
            overrides.put(name, new Setting(value, "environment " + variable));
          }
        });
    overrides.keySet().removeAll(NOT_FOR_NODES);
    flags.forEach((name, value) -> overrides.put(name, new Setting(value, "flag --" + name)));
    return overrides;
  }

  private Optional<ConfigFile> file() {
    return Optional.of(path("config"))
        .filter(path -> given.containsKey("config") || Files.exists(path))
        .map(path -> ConfigFile.read(path, sources.describe("config")));
  }

  private void setAll(ConfigFile file) {
    Map<String, Setting> settings = file.settings();
    settings.forEach(this::set);
    if (settings.containsKey("config")
        && !Set.of("", Settings.ALL.get("config")).contains(text("config"))
        && !file.path().toAbsolutePath().normalize().endsWith(path("config").normalize())) {
      throw wrong(
          "config",
          "read, as a file can't include another: remove the line, and copy the settings that you need");
    }
  }

  private void set(String name, Setting setting) {
    if (!Settings.ALL.containsKey(name)) {
      throw new ConfigException(
          "%s: there is no setting '%s'%s. All settings: %s"
              .formatted(
                  setting.source(),
                  name,
                  Settings.closest(name).map(near -> "; did you mean '" + near + "'?").orElse(""),
                  String.join(", ", Settings.ALL.keySet())));
    }
    given.put(name, setting);
  }

  private NodeConfig config() {
    Path data = path("data");
    duration("sync-interval"); // an invalid value is refused even if it isn't used
    return new NodeConfig(
        text("name").isEmpty() ? nameOf(data) : text("name"),
        data,
        text("cluster-file").isEmpty() ? Optional.empty() : Optional.of(path("cluster-file")),
        addresses("join"),
        form(),
        kubernetes(),
        ordinal(),
        text("zone"),
        host(),
        port("client-port"),
        port("admin-port"),
        port("peer-port"),
        advertise(),
        sync(),
        duration("request-timeout"),
        duration("drain-timeout"),
        duration("idle-timeout"),
        sites(),
        new SecurityConfigReader(this, kubernetes()).read(),
        duration("dead-after"),
        longDuration("finish-upgrade-after"),
        upgradeWithout(),
        duration("sweep-interval"),
        compareInterval(),
        longDuration("outage-limit"),
        autoRepair(),
        backgroundRate(),
        TracingConfig.read(this),
        WarmUpSetting.read(this),
        replicaThreads(),
        bytes("block-cache"),
        bytes("write-buffers"),
        sources);
  }

  /** Otherwise the node would report a taken port, and its supervisor would try again for ever. */
  private void requireDistinctPorts(NodeConfig config) {
    List<String> names = new ArrayList<>(List.of("client-port", "admin-port", "peer-port"));
    if (config.security().tls().isPresent()) {
      names.addAll(List.of("client-tls-port", "admin-tls-port"));
    }
    Map<Integer, String> nameByPort = new HashMap<>();
    for (String name : names) {
      String other = nameByPort.putIfAbsent(port(name), name);
      if (other != null && port(name) != 0) {
        throw refusal(
            name,
            "is the same port as %s (%s): change one of them".formatted(other, sources.of(other)));
      }
    }
  }

  /** Nodes with another engine can run with less, so they only get a warning. */
  private void requireMemoryForRocksDb(NodeConfig config) {
    if (config.form().filter(plan -> plan.engine() == EngineKind.ROCKSDB).isPresent()) {
      for (String name : List.of("block-cache", "write-buffers")) {
        if (bytes(name) < RocksDbOptions.MEMORY_BYTES_MIN) {
          throw wrong(name, "a size with its unit from 1Mi on, as 64Mi");
        }
      }
    }
  }

  String text(String name) {
    return sources.text(name);
  }

  private static String nameOf(Path data) {
    Path last = data.toAbsolutePath().normalize().getFileName();
    return last == null ? "root" : last.toString();
  }

  Path path(String name) {
    try {
      if (!text(name).isBlank()) {
        return TildePath.expand(text(name), environment)
            .orElseThrow(() -> refusal(name, "has an unknown home directory: write the full path"));
      }
    } catch (InvalidPathException e) {
      // refused below
    }
    throw wrong(name, "a path");
  }

  private String host() {
    return HostText.host(text("host").strip())
        .orElseThrow(
            () ->
                wrong(
                    "host",
                    "an address to listen on: write one name or IP address without a port, as"
                        + " 127.0.0.1, or 0.0.0.0 for all"));
  }

  /** A wildcard counts as no value, because other nodes would connect to themselves. */
  private String advertise() {
    String text = text("advertise").strip();
    if (text.isEmpty()) {
      return "";
    }
    int port = port("peer-port");
    PeerAddress address =
        HostText.address(text, port)
            .orElseThrow(() -> wrong("advertise", "one name or IP address, as db1 or 10.0.0.1"));
    if (address.port() != port) {
      throw refusal(
          "advertise",
          "has another port than peer-port, %d, to which other nodes connect: leave the port out"
              .formatted(port));
    }
    return HostText.isWildcard(address.host()) ? "" : address.host();
  }

  /** A host without a port gets the default peer port. */
  private List<PeerAddress> addresses(String name) {
    int port = Integer.parseInt(Settings.ALL.get("peer-port"));
    return list(name).stream()
        .map(text -> HostText.address(text, port).orElseThrow(() -> wrong(name, ADDRESSES)))
        .toList();
  }

  /**
   * Excludes {@code join} and {@code cluster-file}: each of the three decides what an empty disk
   * does.
   */
  private Optional<BootstrapPlan> form() {
    List<PeerAddress> nodes = addresses("form");
    if (given.containsKey("form") && nodes.isEmpty()) {
      throw wrong("form", ADDRESSES);
    }
    int shards = number("form-shards", ClusterState.SHARDS_MAX);
    EngineKind engine = engine();
    if (nodes.isEmpty()) {
      for (String more : List.of("form-shards", "form-engine", "form-replication-factor")) {
        if (given.containsKey(more)) {
          throw refusal(more, "has no effect without 'form'");
        }
      }
      return Optional.empty();
    }
    for (String other : List.of("join", "cluster-file")) {
      if (!text(other).isEmpty()) {
        throw refusal(
            other,
            "conflicts with 'form', so leave 'form' or '%s' out: with 'form' a node joins by itself if the cluster exists"
                .formatted(other));
      }
    }
    if (Set.copyOf(nodes).size() < nodes.size()) {
      throw wrong("form", "a list that names each node once");
    }
    int usual = nodes.size() < REPLICAS_USUAL ? 1 : REPLICAS_USUAL;
    int replicas =
        text("form-replication-factor").isBlank()
            ? usual
            : number("form-replication-factor", nodes.size());
    if (replicas % 2 == 0) {
      throw wrong("form-replication-factor", "odd: an even number bears no more failures");
    }
    return Optional.of(new BootstrapPlan(nodes, shards, engine, replicas));
  }

  private int number(String name, int max) {
    String text = text(name);
    if (!text.matches(SMALL_NUMBER) || Integer.parseInt(text) < 1 || Integer.parseInt(text) > max) {
      throw wrong(name, "a number from 1 to " + max);
    }
    return Integer.parseInt(text);
  }

  private int replicaThreads() {
    return text("replica-threads").equals("auto")
        ? ReplicaThreads.defaultCount(Runtime.getRuntime().availableProcessors())
        : number("replica-threads", REPLICA_THREADS_MAX);
  }

  private EngineKind engine() {
    return Arrays.stream(EngineKind.values())
        .filter(kind -> kind.name().toLowerCase(Locale.ROOT).equals(text("form-engine")))
        .findFirst()
        .orElseThrow(() -> wrong("form-engine", "rocksdb, lmdb, leveldb or memory"));
  }

  private AllowedSites sites() {
    List<String> hosts = list("allowed-hosts");
    if (!hosts.stream().allMatch(AllowedSites::isHostName)) {
      throw wrong("allowed-hosts", "a list of host names without ports, as localhost,kv.example");
    }
    List<String> origins = list("allowed-origins");
    if (!origins.stream().allMatch(AllowedSites::isOrigin)) {
      throw wrong(
          "allowed-origins",
          "a list of origins, as https://app.example,http://localhost:3000, or * for all");
    }
    // A web page reaches such a node by pointing its own name at this machine, and needs no token.
    boolean isOpenOnLoopback = HostText.isLoopback(host()) && !text("access").equals("enforced");
    return new AllowedSites(
        hosts.isEmpty() && isOpenOnLoopback ? List.of("localhost") : hosts, origins);
  }

  private List<String> list(String name) {
    return text(name).isBlank()
        ? List.of()
        : Arrays.stream(text(name).split(",")).map(String::strip).toList();
  }

  /** Excludes the static settings: two ways to find a cluster could lead to two clusters. */
  private Optional<KubeCluster> kubernetes() {
    String discovery = text("discovery");
    if (discovery.equals("static")) {
      return Optional.empty();
    }
    if (!discovery.equals("kubernetes")) {
      throw wrong("discovery", "static or kubernetes");
    }
    for (String other : List.of("join", "form", "cluster-file")) {
      if (!text(other).isEmpty()) {
        throw refusal(
            other,
            "conflicts with discovery=kubernetes, so leave '%s' out: the pods and the record are found over the API"
                .formatted(other));
      }
    }
    return Optional.of(new KubeCluster(kubeName("namespace"), kubeName("cluster-name")));
  }

  private String kubeName(String setting) {
    if (!text(setting).matches(KubeCluster.NAME)) {
      throw wrong(
          setting,
          "a name of a-z, 0-9 and dashes, up to 63 of them, which discovery=kubernetes needs");
    }
    return text(setting);
  }

  private OptionalInt ordinal() {
    String text = text("ordinal");
    if (text.isBlank()) {
      return OptionalInt.empty();
    }
    if (!text.matches("[0-9]{1,6}")) {
      throw wrong("ordinal", "a number from 0, or nothing");
    }
    return OptionalInt.of(Integer.parseInt(text));
  }

  private Set<Integer> upgradeWithout() {
    List<String> ordinals = list("upgrade-without");
    if (!ordinals.stream().allMatch(ordinal -> ordinal.matches(SMALL_NUMBER))) {
      throw wrong("upgrade-without", "the ordinals of missing nodes, as 2 or 3,4");
    }
    return ordinals.stream().map(Integer::valueOf).collect(Collectors.toUnmodifiableSet());
  }

  int port(String name) {
    String text = text(name);
    if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > Settings.PORT_MAX) {
      throw wrong(name, "a port from 0 (any free one) to 65535");
    }
    return Integer.parseInt(text);
  }

  private SyncPolicy sync() {
    String text = text("sync");
    if (text.equals("always")) {
      return SyncPolicy.ALWAYS;
    }
    if (text.equals("never")) {
      return SyncPolicy.NEVER;
    }
    if (text.equals("interval")) {
      return SyncPolicy.every(duration("sync-interval"));
    }
    throw wrong("sync", "always, interval or never");
  }

  Duration duration(String name) {
    return Quantities.duration(text(name))
        .orElseThrow(
            () ->
                wrong(
                    name, "a duration above zero with its unit, up to a day, as 500ms, 30s or 2m"));
  }

  private Duration longDuration(String name) {
    return Quantities.longDuration(text(name))
        .orElseThrow(
            () -> wrong(name, "a duration with its unit, from a minute to a year, as 10m or 168h"));
  }

  private Optional<Duration> compareInterval() {
    String name = "compare-interval";
    Optional<Duration> interval = Quantities.longDuration(text(name));
    if (interval.isEmpty() && !SwitchText.isOff(text(name))) {
      throw wrong(
          name, "off, or a duration with its unit, from a minute to a year, as 24h or 168h");
    }
    return interval;
  }

  private boolean autoRepair() {
    String text = text("auto-repair");
    if (!SwitchText.isOn(text) && !SwitchText.isOff(text)) {
      throw wrong("auto-repair", "on or off");
    }
    return SwitchText.isOn(text);
  }

  private OptionalLong backgroundRate() {
    String name = "background-rate";
    if (text(name).equals("auto")) {
      return OptionalLong.empty();
    }
    long bytes = Quantities.bytes(text(name)).orElse(0L);
    if (bytes < BACKGROUND_RATE_MIN) {
      throw wrong(name, "auto, or the bytes of a second from 1Mi on, as 50Mi");
    }
    return OptionalLong.of(bytes);
  }

  private long bytes(String name) {
    return Quantities.bytes(text(name))
        .orElseThrow(() -> wrong(name, "a size with its unit, as 64Mi or 1Gi"));
  }

  ConfigException wrong(String name, String allowed) {
    return refusal(name, "is not " + allowed);
  }

  /**
   * @param reason continues a sentence whose subject is the value
   */
  ConfigException refusal(String name, String reason) {
    return new ConfigException(sources.describe(name) + " " + reason);
  }
}
