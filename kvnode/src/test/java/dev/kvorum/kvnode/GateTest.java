package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How {@code .ci/run} chooses parts and shares, in a small repository with parts of its own. */
@Tag("gate")
@Timeout(300)
class GateTest {

  private static final String PARTS =
      """
      parts=(verify seeds unit guide) always=(verify) with_shares=(seeds) background=(seeds)
      outside_modules=(pages)
      inputs() { case $1 in verify) echo . ;; seeds | unit) echo $1.txt ;; esac; }
      example_pages() { [ $1 != guide ] || echo 'pages/guide.md#Try it'; }
      obstacle() { [ $1 != "${IMPOSSIBLE:-}" ] || echo 'needs a wand'; }
      is_optional() { false; }
      tree_of() { echo $1; }
      toolchain() { :; }; set_up() { :; }; clean_up() { :; }
      ran() { echo "$*" >>"$root/../ran"; }
      part_verify() { ran verify; [ ! -e target ]; }
      part_seeds() { ran seeds "$@"; [ -z "${FLAKY:-}" ] && ! grep -q broken seeds.txt; }
      part_unit() { ran unit; . ./unit.txt; }
      part_guide() { ran guide; grep -q 'kv local' pages/guide.md; }
      """;

  private static final String GUIDE = "# Guide\n## Try it\nProse.\n```sh\nkv local\n```\n";

  @TempDir private Path folder;
  private Path checkout;
  private String output = "";

  @BeforeEach
  void createRepository() throws Exception {
    checkout = folder.resolve("checkout");
    for (String script : List.of(".ci/run", ".ci/reports", ".ci/gate/records.sh")) {
      write(script, Files.readString(Checkout.file(script)));
      assertTrue(checkout.resolve(script).toFile().setExecutable(true));
    }
    write(".ci/gate/parts.sh", PARTS);
    write(".gitignore", "target\n");
    write("seeds.txt", "");
    write("unit.txt", "");
    write("pages/guide.md", GUIDE);
    run(0, "git init -q && git add . && git -c user.name=a -c user.email=a@b commit -q -m first");
  }

  @Test
  void onlyVerifyAndThePartsWhoseInputsHaveChangedRunAgain() throws Exception {
    assertEquals(List.of("guide", "seeds 2", "unit", "verify"), run(0, "SHARE=2 .ci/run"));
    assertEquals(List.of("verify"), run(0, ".ci/run"));
    assertSays("skipped: unit has passed with the same inputs");

    write("unit.txt", "true");
    assertEquals(List.of("unit", "verify"), run(0, ".ci/run"));
    write("unit.txt", "");
    assertEquals(List.of("verify"), run(0, ".ci/run"));
    assertEquals(List.of("unit"), run(0, ".ci/run --no-cache unit"));
  }

  @Test
  void ofAPageOnlyTheCodeBlocksOfTheSectionAreInputs() throws Exception {
    run(0, ".ci/run guide");
    write("pages/guide.md", GUIDE.replace("Prose", "Verse") + "## More\n```sh\nkv get\n```\n");
    assertEquals(List.of(), run(0, ".ci/run guide"));
    write("pages/guide.md", GUIDE.replace("kv local", "kv lokal"));
    assertEquals(List.of("guide"), run(1, ".ci/run guide"));
  }

  @Test
  void aPartThatReadsAnUndeclaredPageFails() throws Exception {
    write("unit.txt", "cat pages/guide.md");
    assertEquals(List.of("unit"), run(1, ".ci/run unit"));
    assertSays("what failed; target/ci/unit.log has all");
  }

  @Test
  void theShareThatHasWaitedLongestRuns() throws Exception {
    List<String> order = new ArrayList<>();
    for (int change = 0; change < 7; change++) {
      write("seeds.txt", "change " + change);
      order.addAll(run(0, ".ci/run seeds"));
    }
    assertEquals(5, Set.copyOf(order.subList(0, 5)).size(), order::toString);
    assertEquals(order.subList(0, 2), order.subList(5, 7));
  }

  @Test
  void theRunNamesWhatIsLeftAndOneCommandRunsJustThat() throws Exception {
    run(0, ".ci/run verify seeds/2 seeds/5 guide");
    assertSays("To repeat this run: .ci/run --no-cache verify seeds/2 seeds/5 guide\n");
    assertSays("Not passed with the current inputs: seeds/1 seeds/3 seeds/4 unit\n");
    assertEquals(List.of(), run(0, ".ci/run --list"));
    assertEquals("seeds/1\nseeds/3\nseeds/4\nunit\n", output);

    assertEquals(List.of("seeds 1 3 4", "unit"), run(0, ".ci/run --pending"));
    assertSays("All parts and shares have passed");
  }

  @Test
  void aShareThatFailsInTheBackgroundFailsTheRunAndComesAgain() throws Exception {
    write("seeds.txt", "broken");
    List<String> failed = run(1, ".ci/run seeds");
    write("seeds.txt", "mended");
    assertEquals(failed, run(0, ".ci/run seeds"));
  }

  @Test
  void aFailureOutweighsEarlierPassesWithTheSameInputs() throws Exception {
    run(0, ".ci/run seeds/1 seeds/4");
    run(1, "FLAKY=yes .ci/run --no-cache seeds/4");
    assertSays("seeds/3 seeds/4 seeds/5");
    assertEquals(List.of("seeds 4"), run(0, ".ci/run seeds"));
    assertEquals(List.of(), run(0, ".ci/run seeds"));
  }

  @Test
  void anEditDuringTheRunIsNotCalledTested() throws Exception {
    write("unit.txt", "echo true >\"$root/unit.txt\"");
    run(0, ".ci/run unit");
    assertSays("seeds/5 unit guide\n");
  }

  @Test
  void aFailureInTheMiddleOfAPartCountsAndIsNotRecorded() throws Exception {
    write("unit.txt", "false\ntrue");
    assertEquals(List.of("unit"), run(1, ".ci/run unit"));
    assertEquals(List.of("unit"), run(1, ".ci/run unit"));
  }

  @Test
  void aPartWithoutSomeOfItsTestsStaysPending() throws Exception {
    write("unit.txt", "incomplete a server");
    run(0, ".ci/run unit");
    assertSays("unit, without a server");
    assertEquals(List.of("unit"), run(0, ".ci/run unit"));
  }

  @Test
  void aPartThatCannotRunFailsUnlessItMayBeLeftOut() throws Exception {
    assertEquals(List.of(), run(1, "IMPOSSIBLE=unit .ci/run"));
    assertEquals(List.of("guide"), run(0, "IMPOSSIBLE=unit .ci/run --allow-skips unit guide"));
    assertSays("LEFT OUT: unit needs a wand");
  }

  @Test
  void wrongWordsRunNothing() throws Exception {
    for (String words :
        List.of(
            "seed", "seeds/6", "unit/1", "--pending unit", "--list --pending", "'unit guide'")) {
      assertEquals(List.of(), run(2, ".ci/run " + words));
    }
    assertEquals(List.of(), run(2, "SHARE=6 .ci/run"));
  }

  private void assertSays(String text) {
    assertTrue(output.contains(text), output);
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(checkout.resolve(file).getParent());
    Files.writeString(checkout.resolve(file), text);
  }

  /** Returns the parts that have run, sorted. */
  private List<String> run(int exitCode, String command) throws Exception {
    Path ran = Files.writeString(folder.resolve("ran"), "");
    var builder = new ProcessBuilder("bash", "-c", command).directory(checkout.toFile());
    builder.environment().remove("SHARE");
    builder.environment().put("XDG_CACHE_HOME", folder.resolve("cache").toString());
    Process process = builder.redirectErrorStream(true).start();
    output = process.inputReader().readAllAsString();
    assertEquals(exitCode, process.waitFor(), output);
    return Files.readAllLines(ran).stream().sorted().toList();
  }
}
