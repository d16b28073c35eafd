package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts {@code kv serve} for a node, as a process of its own that outlives this one. */
final class NodeStarter {

  /** A log that is longer at a start is renamed, so that there are two at most. */
  private static final long LOG_BYTES_MAX = 64L * 1024 * 1024;

  /**
   * The launcher moves the options of {@code JAVA_TOOL_OPTIONS} and {@code JDK_JAVA_OPTIONS} here,
   * one a line: a JVM that finds those variables prints a notice.
   */
  private static final String OPTIONS_FIRST = "KV_JAVA_OPTIONS_FIRST";

  /** The same for {@code _JAVA_OPTIONS}, which overrides all others. */
  private static final String OPTIONS_LAST = "KV_JAVA_OPTIONS_LAST";

  /**
   * Nodes ignore the signals that a terminal sends. Only {@code kv local} acts on them, so that it
   * can mark the nodes as stopping first. Nodes share the session of the process that starts them:
   * Linux may give each session an equal share of busy processors (sched_autogroup), and nodes with
   * a session each then do work one by one instead of in batches (docs/internals/performance.md).
   * So they are in its process group, too, and get other signals that are sent to the whole group:
   * a shell that continues {@code kv local} after Ctrl-Z also continues a paused node.
   */
  private static final List<String> IGNORE_TERMINAL_SIGNALS =
      List.of("/bin/sh", "-c", "trap '' HUP INT QUIT TSTP; exec \"$@\"", "sh");

  /**
   * Huge pages for the heap, where Linux gives them on request. They save page look-ups, which are
   * expensive in virtual machines: an eighth of a put's processor time.
   */
  private static final String HUGE_PAGES = "-XX:+UseTransparentHugePages";

  private static final Path HUGE_PAGE_SIZE =
      Path.of("/sys/kernel/mm/transparent_hugepage/hpage_pmd_size");

  private final LocalCluster cluster;
  private final ClusterFolder clusterFolder;
  private final LocalSettingsFile local;
  private final Class<?> mainClass;
  private final CommandEnvironment commandEnvironment;
  private final SavedEnvironment environment;

  NodeStarter(LocalCluster cluster, Class<?> mainClass, CommandEnvironment commandEnvironment)
      throws IOException {
    this.cluster = cluster;
    clusterFolder = cluster.folder();
    local = cluster.local();
    this.mainClass = mainClass;
    this.commandEnvironment = commandEnvironment;
    environment = SavedEnvironment.in(clusterFolder, commandEnvironment.environment());
  }

  Process start(int number) throws IOException {
    ClusterFolder.NodeFolder node = clusterFolder.node(number);
    Directories.makeAll(Objects.requireNonNull(node.log().getParent()));
    setLongLogAside(node.log());
    ProcessBuilder builder =
        new ProcessBuilder(command(number))
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .redirectOutput(ProcessBuilder.Redirect.appendTo(node.log().toFile()))
            .redirectErrorStream(true);
    builder.environment().putAll(environment.variables());
    // The C library's arenas, by default eight for each core, keep what RocksDB has given back.
    builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
    Process process = builder.start();
    node.pidFile().write(process.pid());
    return process;
  }

  /** The command that starts a node. */
  List<String> command(int number) {
    List<String> command = new ArrayList<>(IGNORE_TERMINAL_SIGNALS);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(picked(OPTIONS_FIRST));
    command.addAll(Installation.of(mainClass, commandEnvironment).javaOptions());
    command.addAll(javaOptions());
    command.addAll(picked(OPTIONS_LAST));
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), mainClass.getName(), "serve"));
    command.addAll(flags(number));
    command.addAll(local.tls() ? tlsFlags(number) : plainFlags(number));
    return command;
  }

  private List<String> picked(String name) {
    return commandEnvironment.environment().getOrDefault(name, "").lines().toList();
  }

  private List<String> flags(int number) {
    Ports ports = local.ports();
    return List.of(
        "--name=node" + number,
        "--data=" + clusterFolder.node(number).directory().toAbsolutePath().normalize(),
        cluster.wasAdded(number) ? join(number) : clusterFile(),
        "--host=" + Ports.LOOPBACK,
        "--peer-port=" + ports.peerOf(number).port(),
        "--allowed-hosts=" + allowedHosts(),
        "--sync=" + local.sync(),
        "--warm-up=" + warmUp());
  }

  /** No load balancer keeps clients from a node that isn't ready, so they would gain nothing. */
  private String warmUp() {
    return environment.get("KVORUM_WARM_UP", "off");
  }

  private List<String> plainFlags(int number) {
    return List.of(
        "--client-port=" + cluster.clientOf(number).port(),
        "--admin-port=" + cluster.adminOf(number).port());
  }

  /** The usual ports speak TLS; the plain ones, which every node has, are any that are free. */
  private List<String> tlsFlags(int number) {
    LocalCertificates files = LocalCertificates.in(clusterFolder);
    return List.of(
        "--client-port=0",
        "--admin-port=0",
        "--client-tls-port=" + cluster.clientOf(number).port(),
        "--admin-tls-port=" + cluster.adminOf(number).port(),
        "--tls-nodes=required",
        "--tls-clients=required",
        "--tls-cert=" + files.certificate(),
        "--tls-key=" + files.key(),
        "--tls-ca=" + files.ca(),
        "--tls-name=" + LocalCertificates.NAME);
  }

  /**
   * Without it, a web page whose host name was made to point at this machine could read and write
   * the store.
   */
  private String allowedHosts() {
    return environment.get("KVORUM_ALLOWED_HOSTS", "localhost");
  }

  private String clusterFile() {
    return "--cluster-file=" + clusterFolder.clusterFile().toAbsolutePath().normalize();
  }

  /** It names all other nodes, as those that formed the cluster may have left it since. */
  private String join(int number) {
    return IntStream.rangeClosed(1, cluster.nodes())
        .filter(other -> other != number)
        .mapToObj(other -> local.ports().peerOf(other).authority())
        .collect(Collectors.joining(",", "--join=", ""));
  }

  /** Only Linux has the file. The JVM rounds the heap up to the size, which may be 512 MiB. */
  private static boolean hasSmallHugePages() {
    try {
      return Long.parseLong(Files.readString(HUGE_PAGE_SIZE).strip()) <= 2 << 20;
    } catch (IOException | NumberFormatException e) {
      return false;
    }
  }

  private List<String> javaOptions() {
    List<String> options = new ArrayList<>();
    options.add("-Xmx" + local.heap());
    options.add("-XX:MaxDirectMemorySize=" + local.heap());
    if (hasSmallHugePages()) {
      options.add(HUGE_PAGES);
    }
    String more = environment.get("KVORUM_JAVA_OPTS", "");
    Arrays.stream(more.split("\\s+")).filter(option -> !option.isEmpty()).forEach(options::add);
    return options;
  }

  private static void setLongLogAside(Path log) throws IOException {
    if (Files.exists(log) && Files.size(log) > LOG_BYTES_MAX) {
      Files.move(log, log.resolveSibling("node.log.1"), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
