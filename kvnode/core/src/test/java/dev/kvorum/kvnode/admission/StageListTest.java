package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.Checkout;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The list of stages and checks in the package's description agrees with the code. */
class StageListTest {
  private static final String LIST =
      "kvnode/core/src/main/java/dev/kvorum/kvnode/admission/package-info.java";

  @Test
  void theListNamesEachLimitOnce() throws IOException {
    List<String> labels =
        Stream.of(Limit.values())
            .filter(limit -> limit != Limit.UNKNOWN)
            .map(Limit::label)
            .sorted()
            .toList();

    assertEquals(labels, named("[a-z-]+").filter(labels::contains).sorted().toList());
  }

  @Test
  void eachClassInTheListExists() throws IOException {
    Set<String> files =
        Checkout.sources().stream()
            .map(file -> file.getFileName().toString())
            .collect(Collectors.toSet());

    assertEquals(
        List.of(), named("[A-Z]\\w+").filter(name -> !files.contains(name + ".java")).toList());
  }

  private static Stream<String> named(String name) throws IOException {
    return Pattern.compile("\\{@code[\\s*]+(" + name + ")}")
        .matcher(Files.readString(Checkout.file(LIST)))
        .results()
        .map(match -> match.group(1));
  }
}
