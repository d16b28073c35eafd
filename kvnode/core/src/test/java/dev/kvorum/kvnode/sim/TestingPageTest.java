package dev.kvorum.kvnode.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Checkout;
import dev.kvorum.kvnode.sim.mutants.Mutant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The tests and mutants that the pages on testing and docs/internals/safety.md name exist. */
class TestingPageTest {

  private static final Path DOCS = Checkout.file("docs/internals");
  private static final List<String> TESTING_PAGES =
      List.of("testing.md", "writing-tests.md", "simulation.md", "claims.md");
  private static final Pattern TEST_FILE =
      Pattern.compile(".*/src/test/java/dev/kvorum/\\w+/(.*Test)\\.java");
  private static final Pattern NAME = Pattern.compile("`([^`]+)`");
  private static final Pattern TEST = Pattern.compile("([a-z/]+/)?[A-Z]\\w*Test(\\.\\w+)?");
  private static final Pattern METHOD = Pattern.compile("(rule\\d+_|[a-z]+[A-Z])\\w+");
  private static final Pattern MUTANT = Pattern.compile("[A-Z]+(_[A-Z]+)+");

  private static List<String> testing;
  private static List<String> safety;

  /** The source of each test class, by its path below its module's package without the suffix. */
  private static final Map<String, String> SOURCES = new HashMap<>();

  @BeforeAll
  static void read() throws IOException {
    testing = new ArrayList<>();
    for (String page : TESTING_PAGES) {
      testing.addAll(Files.readAllLines(DOCS.resolve(page)));
    }
    safety = Files.readAllLines(DOCS.resolve("safety.md"));
    for (Path file : Checkout.sources()) {
      var test = TEST_FILE.matcher(file.toString());
      if (test.matches()) {
        SOURCES.merge(test.group(1), Files.readString(file), String::concat);
      }
    }
  }

  @Test
  void everyTestThatThePagesNameIsThere() {
    List<String> tests =
        Stream.concat(testing.stream(), safety.stream())
            .flatMap(TestingPageTest::names)
            .filter(TEST.asMatchPredicate())
            .toList();
    assertTrue(tests.size() > 40, "the pages are not read: " + tests);
    assertEquals(List.of(), tests.stream().filter(test -> !isThere(test)).toList());
  }

  /** The list below a rule names a class first, and then some of its tests. */
  @Test
  void everyTestOfARuleIsInTheClassNamedBefore() {
    List<String> missing = new ArrayList<>();
    String testClass = "";
    for (String name : namesInLists()) {
      if (TEST.matcher(name).matches()) {
        testClass = name;
      } else if (METHOD.matcher(name).matches() && !isThere(testClass + "." + name)) {
        missing.add(testClass + "." + name);
      }
    }
    assertEquals(List.of(), missing);
  }

  @Test
  void everyMutantOfARuleIsThere() {
    List<String> named = namesInLists().stream().filter(MUTANT.asMatchPredicate()).toList();
    assertTrue(named.size() > 10, "the page is not read: " + named);
    assertEquals(List.of(), named.stream().filter(name -> !mutants().contains(name)).toList());
  }

  private static List<String> namesInLists() {
    return safety.stream()
        .filter(line -> line.startsWith("- ") || line.startsWith("  "))
        .flatMap(TestingPageTest::names)
        .toList();
  }

  private static Set<String> mutants() {
    return Arrays.stream(Mutant.values())
        .map(Mutant::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<String> names(String text) {
    return NAME.matcher(text).results().map(result -> result.group(1));
  }

  /** A class without a path may be in any package. */
  private static boolean isThere(String test) {
    String[] parts = test.split("\\.");
    return SOURCES.entrySet().stream()
        .filter(
            source ->
                source.getKey().equals(parts[0])
                    || !parts[0].contains("/") && source.getKey().endsWith("/" + parts[0]))
        .anyMatch(
            source -> parts.length == 1 || source.getValue().contains("void " + parts[1] + "("));
  }
}
