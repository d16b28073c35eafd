package dev.kvorum.chaos;

import dev.kvorum.chaos.admin.ClusterCredentials;
import dev.kvorum.chaos.kube.KubernetesTarget;
import dev.kvorum.chaos.run.Load;
import dev.kvorum.chaos.run.Processes;
import dev.kvorum.chaos.run.Settings;
import dev.kvorum.chaos.run.Target;
import dev.kvorum.chaos.run.Workload;
import dev.kvorum.chaos.schedule.GracePeriod;
import dev.kvorum.chaos.schedule.KillKind;
import dev.kvorum.chaos.schedule.Plan;
import dev.kvorum.chaos.schedule.Targeting;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/**
 * The settings as flags; each may be given in the environment instead, as {@code --min-successes}
 * in {@code KVORUM_CHAOS_MIN_SUCCESSES}. A flag wins.
 */
@Command(
    name = "chaos",
    sortOptions = false,
    description = {
      "Kills nodes of a cluster by a seeded schedule while clients record their requests and the"
          + " answers, and checks whether the answers are linearizable.",
      ""
    },
    footer = {
      "",
      "Each setting may be given in the environment instead: --min-successes as"
          + " KVORUM_CHAOS_MIN_SUCCESSES.",
      "",
      "For a closed cluster: KVORUM_TOKEN_FILE, KVORUM_CA and KVORUM_TLS_NAME, as for kv. With a CA,"
          + " --cluster means the ports 8443 and 9443.",
      "",
      "Exit: 0 linearizable; 1 violated, with the smallest bad history in the report; 2 undecided;",
      "3 nothing proved: nothing was killed, too little answered, or the cluster did not come"
          + " back;",
      "4 wrong settings; 5 could not be carried out."
    })
final class ChaosOptions {

  private static final int SUCCESSES_SHARE = 10;

  /** A transaction has several operations, and only some transactions write. */
  private static final int COMMITS_SHARE = 100;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "the KVCluster whose pods are killed")
  private String cluster;

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      description = "where it is; ${DEFAULT-VALUE} unless given",
      defaultValue = "default")
  private String namespace;

  @Option(
      names = "--endpoint",
      paramLabel = "URL",
      split = ",",
      description =
          "where clients go: the Service, an ingress, or several, of which each connection takes"
              + " one; the cluster's Service http://NAME.NAMESPACE.svc:8080 unless given")
  private List<URI> endpoints = List.of();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = Load.DEFAULT_KEYSPACE,
      description = "of the clients' keys; ${DEFAULT-VALUE} unless given")
  private String keyspace;

  @Option(
      names = "--workload",
      paramLabel = "KIND",
      defaultValue = "registers",
      description =
          "registers (requests for single keys) or transactions (atomic batches of any keys, checked"
              + " for strict serializability); ${DEFAULT-VALUE} unless given")
  private Workload workload;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "the same seed, the same schedule; drawn and printed unless given")
  private Long seed;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "10m",
      description = "of the load; ${DEFAULT-VALUE} unless given")
  private Duration duration;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      defaultValue = "10s",
      description = "from kill to kill; ${DEFAULT-VALUE} unless given")
  private Duration interval;

  @Option(
      names = "--kills",
      paramLabel = "KIND",
      split = ",",
      defaultValue = "random,random,leader,leader,all",
      description =
          "random, leader (of a random shard), leader:SHARD, all (at once); one is drawn for each"
              + " kill; ${DEFAULT-VALUE} unless given")
  private List<String> kills;

  @Option(
      names = "--grace",
      paramLabel = "TIME",
      split = ",",
      defaultValue = "own,0",
      description =
          "own (the pod's own grace period) or a number of seconds, 0 being kill -9; one is drawn"
              + " for each kill; ${DEFAULT-VALUE} unless given")
  private List<String> graces;

  @Option(
      names = "--during",
      paramLabel = "PHASE",
      split = ",",
      description =
          "kill only while one of these is under way, as /admin/cluster or the KVCluster's status"
              + " names it: reshard, splitting, move, merge, draining, dead; scale, joining,"
              + " restart, …")
  private List<String> during = List.of();

  @Option(
      names = "--ask-permit",
      description = "ask a node first if it may stop, and kill it only then")
  private boolean askPermit;

  @Option(
      names = "--overlap",
      description = "kill on time, even if the nodes of the last kill are not back yet")
  private boolean overlap;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "64",
      description = "${DEFAULT-VALUE} unless given")
  private int clients;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "48",
      description = "${DEFAULT-VALUE} unless given")
  private int keys;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "320",
      description = "operations a second of all clients; ${DEFAULT-VALUE} unless given")
  private int rate;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "the store's deadline for a request; ${DEFAULT-VALUE} unless given")
  private Duration timeout;

  @Option(
      names = "--idempotency-keys",
      paramLabel = "HOW",
      defaultValue = "half",
      description =
          "which writes carry one: never, half, always; always where a proxy repeats requests;"
              + " ${DEFAULT-VALUE} unless given")
  private Load.Naming naming;

  @Option(
      names = "--min-successes",
      paramLabel = "N",
      description =
          "fewer answered operations prove nothing; a tenth of duration times rate unless given. For transactions: fewer commits; a hundredth")
  private Long minSuccesses;

  @Option(
      names = "--comeback",
      paramLabel = "TIME",
      defaultValue = "2m",
      description =
          "how long the cluster may take to serve every key, before and after; ${DEFAULT-VALUE}"
              + " unless given")
  private Duration comeback;

  @Option(
      names = "--report",
      paramLabel = "FOLDER",
      defaultValue = "chaos-report",
      description = "${DEFAULT-VALUE} unless given")
  private Path report;

  @Option(
      names = "--node",
      paramLabel = "NAME=URL",
      split = ",",
      description = "without Kubernetes: a node and its admin port, as 1=http://127.0.0.1:9081")
  private Map<String, URI> nodes = Map.of();

  @Option(
      names = "--pid-file",
      paramLabel = "FILE",
      description = "… whose first line is the process id of node {node}: data/node{node}/pid")
  private String pidFile;

  @Option(
      names = "--kill-command",
      paramLabel = "CMD",
      description = "… run by sh in place of a signal; has {node}, too")
  private String killCommand;

  @Option(
      names = "--start-command",
      paramLabel = "CMD",
      description = "… run by sh some time after a kill: kvnode/bin/kv local start {node}")
  private String startCommand;

  @Option(
      names = "--start-after",
      paramLabel = "TIME",
      defaultValue = "1s",
      description = "… that time; ${DEFAULT-VALUE} unless given")
  private Duration startAfter;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "this page")
  private boolean help;

  private Map<String, String> environment = Map.of();

  static CommandLine commandLine(ChaosOptions options, Map<String, String> environment) {
    options.environment = environment;
    var line = new CommandLine(options);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setUsageHelpWidth(110);
    line.registerConverter(Duration.class, new DurationConverter());
    line.setDefaultValueProvider(argument -> environment.get(variable(argument)));
    return line;
  }

  /**
   * @throws IllegalArgumentException if settings contradict each other; its message says which
   */
  Settings settings() {
    List<KillKind> aims = kills.stream().map(KillKind::parse).toList();
    if (askPermit && aims.contains(new KillKind.AllNodes())) {
      throw new IllegalArgumentException(
          "no node gets a permit while another has one: --ask-permit doesn't go with --kills all");
    }
    if ((cluster == null) == nodes.isEmpty()) {
      throw new IllegalArgumentException(
          "give either --cluster or --node: they say which nodes are killed");
    }
    long drawn = seed == null ? System.nanoTime() & 0xffff_ffffL : seed;
    var plan =
        new Plan(drawn, duration, interval, aims, graces.stream().map(GracePeriod::parse).toList());
    return new Settings(
        plan,
        new Targeting(
            during.stream()
                .filter(word -> !word.isBlank())
                .map(word -> word.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet())),
        load(drawn),
        workload,
        askPermit,
        overlap,
        minSuccesses == null ? defaultSuccessesMin() : minSuccesses,
        comeback,
        report);
  }

  private long defaultSuccessesMin() {
    long operations = duration.toSeconds() * rate;
    return switch (workload) {
      case REGISTERS -> operations / SUCCESSES_SHARE;
      case TRANSACTIONS -> Math.max(1, operations / COMMITS_SHARE);
    };
  }

  Target target() {
    return cluster != null
        ? KubernetesTarget.open(namespace, cluster, credentials())
        : new Processes(
            new TreeMap<>(nodes),
            new Processes.Commands(
                Optional.ofNullable(pidFile),
                Optional.ofNullable(killCommand),
                Optional.ofNullable(startCommand),
                startAfter));
  }

  /** A seed may run twice, so its keys begin with the time, too. */
  private Load load(long drawn) {
    String prefix =
        "chaos/%s-%s/"
            .formatted(Long.toHexString(drawn), Long.toHexString(System.currentTimeMillis()));
    List<URI> ways = endpoints;
    if (ways.isEmpty()) {
      if (cluster == null) {
        throw new IllegalArgumentException("--node needs an --endpoint, too, for the clients");
      }
      ways =
          List.of(
              URI.create(
                  credentials().ca().isPresent()
                      ? "https://%s.%s.svc:8443".formatted(cluster, namespace)
                      : "http://%s.%s.svc:8080".formatted(cluster, namespace)));
    }
    for (URI way : ways) {
      if (way.getHost() == null || !List.of("http", "https").contains(way.getScheme())) {
        throw new IllegalArgumentException("'" + way + "' is no URL such as http://127.0.0.1:8081");
      }
    }
    return new Load(
        ways,
        clients,
        keys,
        rate,
        timeout,
        naming,
        prefix,
        Optional.empty(),
        keyspace,
        credentials());
  }

  /** Pods are dialed by their addresses, which no certificate has. */
  private ClusterCredentials credentials() {
    ClusterCredentials given = ClusterCredentials.of(environment);
    return cluster != null && given.ca().isPresent()
        ? given.orName("%s-peers.%s.svc".formatted(cluster, namespace))
        : given;
  }

  private static String variable(ArgSpec argument) {
    String flag = ((OptionSpec) argument).longestName();
    return "KVORUM_CHAOS_" + flag.substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
  }
}
