package dev.kvorum.chaos.run;

import dev.kvorum.chaos.admin.AdminApi;
import dev.kvorum.chaos.outcome.Conclusion;
import dev.kvorum.chaos.schedule.GracePeriod;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * Nodes that are processes of this machine, or that commands can kill and start. A killed node is
 * started again after a while, if there is a command to start it.
 */
public final class Processes implements Target {

  /**
   * How nodes are killed and started; {@code {node}} in any of these is the node's name.
   *
   * @param pidFile whose first line is the node's process id; for {@code kill -9}, or SIGTERM where
   *     there is grace. Empty: {@code kill} is given
   * @param kill run by the shell in place of a signal
   * @param start run by the shell a while after a kill; empty: something else starts killed nodes
   */
  public record Commands(
      Optional<String> pidFile,
      Optional<String> kill,
      Optional<String> start,
      Duration startAfter) {

    public Commands {
      if (pidFile.isEmpty() && kill.isEmpty()) {
        throw new IllegalArgumentException("a file with process ids, or a command that kills");
      }
    }
  }

  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);

  private final SortedMap<String, URI> nodes;
  private final Commands commands;
  private final ConcurrentMap<String, Thread> starting = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, String> failures = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, ProcessHandle> signalled = new ConcurrentHashMap<>();

  /**
   * @param nodes admin ports by name
   */
  public Processes(Map<String, URI> nodes, Commands commands) {
    this.nodes = new TreeMap<>(nodes);
    this.commands = commands;
  }

  @Override
  public String description() {
    return "processes " + String.join(", ", nodes.keySet());
  }

  @Override
  public List<Node> nodes() throws IOException {
    if (!failures.isEmpty()) {
      throw new IOException("could not start again: " + failures);
    }
    var running = new ArrayList<Node>();
    for (Map.Entry<String, URI> node : nodes.entrySet()) {
      if (!starting.containsKey(node.getKey()) && isRunning(node.getKey())) {
        running.add(new Node(node.getKey(), node.getValue()));
      }
    }
    return running;
  }

  @Override
  public void kill(List<Node> doomed, GracePeriod gracePeriod) throws IOException {
    for (Node node : doomed) {
      if (commands.kill().isPresent()) {
        shell(commands.kill().get(), node.name());
      } else {
        signal(node.name(), gracePeriod);
      }
    }
    if (commands.start().isPresent()) {
      for (Node node : doomed) {
        starting.put(
            node.name(),
            Thread.ofVirtual().unstarted(() -> startLater(node.name(), commands.start().get())));
        starting.get(node.name()).start();
      }
    }
  }

  /** Only SIGTERM takes time: a command that kills has done its work when it returns. */
  @Override
  public Set<String> ending(AdminApi admin) {
    signalled.values().removeIf(process -> !process.isAlive());
    return Set.copyOf(signalled.keySet());
  }

  @Override
  public boolean isBack(Node killed, AdminApi admin) throws IOException {
    return nodes().contains(killed) && admin.isReady(killed.admin());
  }

  @Override
  public Set<String> activities() {
    return Set.of();
  }

  @Override
  public void announce(Conclusion conclusion, String words) {
    // Standard output has it already, and there is no other place to announce it.
  }

  /** Waits until all killed nodes have been started again. */
  @Override
  public void close() throws IOException {
    try {
      for (Thread thread : List.copyOf(starting.values())) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while nodes were being started");
    }
    if (!failures.isEmpty()) {
      throw new IOException("could not start again: " + failures);
    }
  }

  private void startLater(String node, String command) {
    try {
      TimeUnit.NANOSECONDS.sleep(commands.startAfter().toNanos());
      shell(command, node);
    } catch (IOException e) {
      failures.put(node, e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failures.put(node, "interrupted");
    }
    starting.remove(node);
  }

  private boolean isRunning(String node) throws IOException {
    return commands.pidFile().isEmpty() || process(node).isPresent();
  }

  private void signal(String node, GracePeriod gracePeriod) throws IOException {
    ProcessHandle process =
        process(node).orElseThrow(() -> new IOException(node + " does not run"));
    boolean isForced = gracePeriod.equals(new GracePeriod.Seconds(0));
    boolean done = isForced ? process.destroyForcibly() : process.destroy();
    if (!done) {
      throw new IOException(node + ", process " + process.pid() + ", can't be killed");
    }
    if (!isForced) {
      signalled.put(node, process);
    }
  }

  private Optional<ProcessHandle> process(String node) throws IOException {
    Path file = Path.of(named(commands.pidFile().orElseThrow(), node));
    try {
      List<String> lines = Files.readAllLines(file);
      return lines.isEmpty() || !lines.getFirst().strip().matches("\\d{1,18}")
          ? Optional.empty()
          : ProcessHandle.of(Long.parseLong(lines.getFirst().strip()))
              .filter(ProcessHandle::isAlive);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static void shell(String command, String node) throws IOException {
    Process process =
        new ProcessBuilder("sh", "-c", named(command, node))
            .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.INHERIT)
            .start();
    try {
      if (!process.waitFor(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException("no end after a minute: " + named(command, node));
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted: " + named(command, node));
    }
    if (process.exitValue() != 0) {
      throw new IOException("exit " + process.exitValue() + ": " + named(command, node));
    }
  }

  private static String named(String text, String node) {
    return text.replace("{node}", node);
  }
}
