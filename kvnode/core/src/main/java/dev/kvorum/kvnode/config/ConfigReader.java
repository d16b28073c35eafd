package dev.kvorum.kvnode.config;

import dev.kvorum.kvnode.access.AllowedSites;
import dev.kvorum.kvnode.control.bootstrap.BootstrapPlan;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.kube.KubeCluster;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.shard.replica.ReplicaThreads;
import dev.kvorum.kvnode.text.TildePath;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads a node's configuration: {@code kvorum.yaml}, then the environment, then flags. A name is
 * {@code client-port} in the file and as a flag, {@code KVORUM_CLIENT_PORT} in the environment.
 */
public final class ConfigReader {

  /** At a lower rate, the senders of snapshots would take a resting receiver for dead. */
  private static final long BACKGROUND_RATE_MIN = 1 << 20;

  private static final String PREFIX = "KVORUM_";
  private static final int PORT_MAX = 65_535;
  private static final int REPLICA_THREADS_MAX = 64;
  private static final String DEFAULT_FILE = "kvorum.yaml";
  private static final int REPLICAS_USUAL = 3;

  /** A name, an address of IPv4, or one of IPv6 in brackets. */
  private static final Pattern HOST = Pattern.compile("[\\w.-]+|\\[[0-9a-fA-F:.%\\w]+]");

  private static final String ADDRESSES =
      "a list of addresses of peers, as 10.0.0.1,10.0.0.2:7080,db3";

  private static final Pattern BARE_IPV6 =
      Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*:[\\w:.%]*");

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
  private final Map<String, String> environment;

  private ConfigReader(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * @throws ConfigException for an unknown setting or an invalid value
   */
  public static NodeConfig read(Map<String, String> flags, Map<String, String> environment) {
    var reader = new ConfigReader(environment);
    Map<String, String> environmentNames = new LinkedHashMap<>();
    environment.forEach(
        (name, value) -> {
          if (name.startsWith(PREFIX)) {
            String setting =
                name.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
            environmentNames.put(setting, value);
          }
        });
    Optional<ConfigFile> file =
        reader.file(
            Optional.ofNullable(flags.get("config"))
                .or(() -> Optional.ofNullable(environmentNames.get("config"))));
    file.ifPresent(reader::setAll);
    environmentNames.forEach(
        (name, value) -> {
          if (!NOT_FOR_NODES.contains(name)) {
            reader.set(
                name,
                value,
                "environment " + PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_'));
          }
        });
    flags.forEach((name, value) -> reader.set(name, value, "flag --" + name));
    NodeConfig config = reader.config();
    Setting data = reader.given.get("data");
    if (data != null && !flags.containsKey("data") && !environmentNames.containsKey("data")) {
      MisreadDataPath.check(file.orElseThrow(), data, Path.of(""));
    }
    return config;
  }

  private Optional<ConfigFile> file(Optional<String> named) {
    return Optional.of(expand(named.orElse(DEFAULT_FILE)))
        .filter(path -> named.isPresent() || Files.exists(path))
        .map(ConfigFile::read);
  }

  private void setAll(ConfigFile file) {
    file.settings().forEach((name, setting) -> set(name, setting.value(), setting.source()));
    if (!Set.of("", DEFAULT_FILE).contains(text("config"))
        && !file.path().toAbsolutePath().normalize().endsWith(path("config").normalize())) {
      throw wrong(
          "config",
          "read, as a file can't include another: remove the line, and copy the settings that you need");
    }
  }

  private void set(String name, String value, String source) {
    if (!Settings.ALL.containsKey(name)) {
      throw new ConfigException(
          "%s: there is no setting '%s'%s. All settings: %s"
              .formatted(
                  source,
                  name,
                  Settings.closest(name).map(near -> "; did you mean '" + near + "'?").orElse(""),
                  String.join(", ", Settings.ALL.keySet())));
    }
    given.put(name, new Setting(value, source));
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
        text("advertise"),
        sync(),
        duration("request-timeout"),
        duration("drain-timeout"),
        duration("idle-timeout"),
        sites(),
        new SecurityConfigReader(this, kubernetes()).read(),
        duration("dead-after"),
        longDuration("finish-upgrade-after"),
        duration("sweep-interval"),
        compareInterval(),
        longDuration("outage-limit"),
        autoRepair(),
        backgroundRate(),
        TracingConfig.read(this),
        WarmUpSetting.read(this),
        replicaThreads(),
        bytes("block-cache"),
        bytes("write-buffers"));
  }

  String text(String name) {
    return Optional.ofNullable(given.get(name))
        .map(Setting::value)
        .orElseGet(() -> Objects.requireNonNull(Settings.ALL.get(name)));
  }

  private static String nameOf(Path data) {
    Path last = data.toAbsolutePath().normalize().getFileName();
    return last == null ? "root" : last.toString();
  }

  Path path(String name) {
    try {
      if (!text(name).isBlank()) {
        return expand(text(name));
      }
    } catch (InvalidPathException e) {
      // refused below
    }
    throw wrong(name, "a path");
  }

  private Path expand(String path) {
    return TildePath.expand(path, environment)
        .orElseThrow(
            () ->
                new ConfigException(
                    "the home directory in '" + path + "' is unknown: write the full path"));
  }

  private String host() {
    if (text("host").isBlank()) {
      throw wrong("host", "an address to listen on, as 127.0.0.1, or 0.0.0.0 for all");
    }
    return text("host");
  }

  private List<PeerAddress> addresses(String name) {
    return list(name).stream().map(text -> address(name, text)).toList();
  }

  /**
   * Excludes {@code join} and {@code cluster-file}: each of the three decides what an empty disk
   * does.
   */
  private Optional<BootstrapPlan> form() {
    List<PeerAddress> nodes = addresses("form");
    if (given.containsKey("form") && nodes.isEmpty()
        || !nodes.stream().map(PeerAddress::host).allMatch(ConfigReader::isHost)) {
      throw wrong("form", ADDRESSES);
    }
    int shards = number("form-shards", ClusterState.SHARDS_MAX);
    EngineKind engine = engine();
    if (nodes.isEmpty()) {
      for (String more : List.of("form-shards", "form-engine", "form-replication-factor")) {
        if (given.containsKey(more)) {
          throw new ConfigException("'%s' has no effect without 'form'".formatted(more));
        }
      }
      return Optional.empty();
    }
    for (String other : List.of("join", "cluster-file")) {
      if (!text(other).isEmpty()) {
        throw new ConfigException(
            "leave 'form' or '%s' out: with 'form' a node joins by itself if the cluster exists"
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

  private static boolean isHost(String text) {
    return HOST.matcher(text).matches() || BARE_IPV6.matcher(text).matches();
  }

  private int number(String name, int max) {
    String text = text(name);
    if (!text.matches("[0-9]{1,6}") || Integer.parseInt(text) < 1 || Integer.parseInt(text) > max) {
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
    return new AllowedSites(hosts, origins);
  }

  private List<String> list(String name) {
    return text(name).isBlank()
        ? List.of()
        : Arrays.stream(text(name).split(",")).map(String::strip).toList();
  }

  /** A host without a port gets the default peer port. */
  private PeerAddress address(String name, String text) {
    String port = ":" + Settings.ALL.get("peer-port");
    String whole =
        BARE_IPV6.matcher(text).matches()
            ? "[" + text + "]" + port
            : HOST.matcher(text).matches() ? text + port : text;
    return PeerAddress.parse(whole)
        .filter(address -> address.port() > 0 && address.port() <= PORT_MAX)
        .orElseThrow(() -> wrong(name, ADDRESSES));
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
        throw new ConfigException(
            "with discovery=kubernetes leave '%s' out: the pods and the record are found over the API"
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

  int port(String name) {
    String text = text(name);
    if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > PORT_MAX) {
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
    if (interval.isEmpty() && !text(name).equals("off")) {
      throw wrong(
          name, "off, or a duration with its unit, from a minute to a year, as 24h or 168h");
    }
    return interval;
  }

  private boolean autoRepair() {
    return switch (text("auto-repair")) {
      case "on" -> true;
      case "off" -> false;
      default -> throw wrong("auto-repair", "on or off");
    };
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
    String source = Optional.ofNullable(given.get(name)).map(Setting::source).orElse("default");
    return new ConfigException("%s: '%s' is not %s".formatted(source, text(name), allowed));
  }
}
