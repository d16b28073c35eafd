package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The classes and threads that the manual names agree with the code. */
class ArchitecturePageTest {

  private static final Path PAGE = Checkout.file("docs/internals/architecture.md");
  private static final Path THREADS_PAGE = Checkout.file("docs/internals/threads.md");
  private static final Pattern CLASS = Pattern.compile("`([A-Z][a-z]\\w+)(\\.\\w+)?`");

  /** The modules whose code runs in a node. */
  private static final Pattern SOURCE_OF_NODE =
      Pattern.compile(".*/kvnode/((core|engine|http|raft)/)?src/main/.*");

  /** A thread gets its whole name, or a part that {@code NodeThreads} puts after "kvorum-". */
  private static final Pattern THREAD =
      Pattern.compile(
          "\"kvorum-([a-z-]*[a-z])\""
              + "|(?:(?:threads|nodeThreads|platform\\(\\))\\.(?:factory|start)\\(|start\\(nodeThreads,)"
              + "\\s*\"([a-z-]+)\"");

  @Test
  void everyClassThatThePagesNameIsThere() throws IOException {
    Set<String> named =
        CLASS
            .matcher(Files.readString(PAGE) + Files.readString(THREADS_PAGE))
            .results()
            .map(match -> match.group(1))
            .collect(Collectors.toCollection(TreeSet::new));
    assertTrue(named.size() > 20, "the page is not read: " + named);
    Set<String> sources = sources();
    assertEquals(List.of(), named.stream().filter(name -> !sources.contains(name)).toList());
  }

  @Test
  void everyThreadOfANodeIsListed() throws IOException {
    Set<String> threads = new TreeSet<>();
    for (Path file : Checkout.sources()) {
      if (SOURCE_OF_NODE.matcher(file.toString()).matches()) {
        THREAD
            .matcher(Files.readString(file))
            .results()
            .map(match -> Objects.requireNonNullElse(match.group(1), match.group(2)))
            .forEach(name -> threads.add("`kvorum-" + name + "`"));
      }
    }
    assertTrue(threads.size() > 25, "the sources are not read: " + threads);
    String page = Files.readString(THREADS_PAGE);
    assertEquals(List.of(), threads.stream().filter(name -> !page.contains(name)).toList());
  }

  private static Set<String> sources() throws IOException {
    return Checkout.sources().stream()
        .map(file -> file.getFileName().toString())
        .map(name -> name.substring(0, name.length() - ".java".length()))
        .collect(Collectors.toSet());
  }
}
