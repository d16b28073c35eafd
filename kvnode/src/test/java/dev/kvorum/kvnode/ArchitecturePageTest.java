package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The classes that docs/internals/architecture.md names exist. */
class ArchitecturePageTest {

  private static final Path PAGE = Checkout.file("docs/internals/architecture.md");
  private static final Pattern CLASS = Pattern.compile("`([A-Z][a-z]\\w+)(\\.\\w+)?`");

  @Test
  void everyClassThatThePageNamesIsThere() throws IOException {
    Set<String> named =
        CLASS
            .matcher(Files.readString(PAGE))
            .results()
            .map(match -> match.group(1))
            .collect(Collectors.toCollection(TreeSet::new));
    assertTrue(named.size() > 20, "the page is not read: " + named);
    Set<String> sources = sources();
    assertEquals(List.of(), named.stream().filter(name -> !sources.contains(name)).toList());
  }

  private static Set<String> sources() throws IOException {
    return Checkout.sources().stream()
        .map(file -> file.getFileName().toString())
        .map(name -> name.substring(0, name.length() - ".java".length()))
        .collect(Collectors.toSet());
  }
}
