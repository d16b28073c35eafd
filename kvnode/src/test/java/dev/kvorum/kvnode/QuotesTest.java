package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The code that guides show stands in a file that a test runs. */
class QuotesTest {
  @ParameterizedTest
  @CsvSource({
    "go-client.md, go, clients/go/example_test.go",
    "python-client.md, python, clients/python/tests/cluster/test_manual.py",
    "adapters.md, python, clients/python/tests/django_backend/settings.py",
    "adapters.md, java, kvnode/src/test/java/dev/kvorum/kvnode/process/ShedLockProcessTest.java",
    "all-changes.md, python, examples/search/search.py",
    "transactions.md, java, examples/orders/src/main/java/dev/kvorum/examples/orders/Shop.java"
  })
  void eachBlockOfAPageIsAPartOfItsFile(String page, String language, String file)
      throws IOException {
    String source = Files.readString(Checkout.file(file));
    List<String> blocks =
        Pattern.compile("(?s)```" + language + "\n(.*?)```")
            .matcher(Files.readString(Checkout.file("docs/develop/" + page)))
            .results()
            .map(block -> block.group(1))
            .toList();
    assertFalse(blocks.isEmpty());
    for (String block : blocks) {
      assertTrue(
          Stream.of("", "\t", "    ")
              .anyMatch(indent -> source.contains(block.replaceAll("(?m)^(?=.)", indent))),
          () -> file + " lacks:\n" + block);
    }
  }
}
