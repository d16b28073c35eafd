package dev.kvorum.kvnode.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How the gate runs its parts, in a small repository with parts of its own. */
@Tag("gate")
@Timeout(300)
class GateTest {

  private static final String GATE =
      """
      set -euo pipefail
      . .ci/parts/runner.sh
      parts() { printf '  %s  does something\\n' first second unit; }
      usage() { parts; }
      missing_for() { [ $1 != "${IMPOSSIBLE:-}" ] || echo 'a wand'; }
      ran() { echo "$*" >>"$root/../ran"; }
      maven() { ran unit; . ./unit.txt; }
      part_first() { ran first; . ./first.txt; }
      part_second() { ran second; [ ! -e second.txt ] || . ./second.txt; }
      run_parts target/ci "$@"
      """;

  private static final String REPORTS =
      "mkdir -p target/surefire-reports; echo '%s' >target/surefire-reports/TEST-a.xml";

  @TempDir private Path folder;
  private Path checkout;
  private String output = "";

  @BeforeEach
  void createRepository() throws Exception {
    checkout = folder.resolve("checkout");
    for (String script :
        List.of(
            ".ci/reports",
            ".ci/parts/runner.sh",
            ".ci/parts/tools.sh",
            ".ci/parts/java-tests.sh",
            "kvnode/bin/java.sh")) {
      write(script, Files.readString(Checkout.file(script)));
    }
    write(".ci/run", "#!/usr/bin/env bash\n" + GATE);
    write(".ci/parts/java-tests.txt", "unit  .  gate  *\n");
    write(".gitignore", "target\n");
    write("first.txt", "");
    write("unit.txt", REPORTS.formatted("<testcase name=\"a\">"));
    run(0, "chmod +x .ci/run .ci/reports && git init -q && git add .");
    run(0, "git -c user.name=a -c user.email=a@b commit -q -m first");
  }

  @Test
  void allPartsRunEachTimeAndNamedOnesInTheOrderOfTheList() throws Exception {
    assertEquals(List.of("first", "second", "unit"), run(0, ".ci/run"));
    assertEquals(List.of("first", "second", "unit"), run(0, ".ci/run"));
    assertEquals(List.of("first", "unit"), run(0, ".ci/run unit first"));
    assertEquals(List.of(), run(0, ".ci/run --list"));
    assertEquals("first\nsecond\nunit\n", output);
  }

  @Test
  void aFailureInTheMiddleOfAPartFailsTheRunAndTheOtherPartsGoOn() throws Exception {
    write("first.txt", "false\ntrue");
    assertEquals(List.of("first", "second", "unit"), run(1, ".ci/run"));
    assertSays("target/ci/first.log has the whole output");
    assertSays("To repeat what failed: .ci/run first\n");
  }

  @Test
  void partsSeeUncommittedFilesButNoEditDuringTheRun() throws Exception {
    write("first.txt", "echo true >\"$root/second.txt\"; touch built");
    write("second.txt", "false");
    run(1, ".ci/run first second");
    assertSays("To repeat what failed: .ci/run second\n");
    assertFalse(Files.exists(checkout.resolve("built")));
  }

  @Test
  void aPartFailsIfItsJavaTestsAreMissingOrAllSkipped() throws Exception {
    write("first.txt", REPORTS.formatted("<testcase name=\"of another part\">"));
    for (String maven : List.of("", REPORTS.formatted("<testcase name=\"a\">\n<skipped/>"))) {
      write("unit.txt", maven);
      run(1, ".ci/run");
      assertSays("no test of unit has run");
    }
    write("unit.txt", REPORTS.formatted("<testcase name=\"a\">"));
    write(".ci/parts/java-tests.txt", "unit  .  gate  Any*,!Other,OneTest#works\n");
    run(1, ".ci/run unit");
    assertSays("OneTest has not run");
  }

  @Test
  void anInterruptedRunEndsTheProcessesOfItsPart() throws Exception {
    write("first.txt", "sleep 200 & echo $! >\"$root/../pid\"; sleep 1; kill $$; wait");
    assertEquals(List.of("first"), run(130, ".ci/run"));
    assertSays("== interrupted");
    assertSays("NOT FINISHED: unit");
    run(1, "ps -o stat= -p $(cat ../pid) | grep -v Z");
  }

  @Test
  @Timeout(100)
  void aProcessThatAPartLeavesBehindIsEnded() throws Exception {
    write("first.txt", "sleep 200 & echo the last line");
    run(0, ".ci/run first");
    assertEquals("the last line\n", Files.readString(checkout.resolve("target/ci/first.log")));
  }

  /** Each of the two parts goes on only when the other one has begun. */
  @Test
  @Timeout(100)
  void aPartBesideTheOthersRunsAtTheSameTimeAndItsFailureCounts() throws Exception {
    String meet = "touch $scratch/%s; until [ -e $scratch/%s ]; do sleep 0.1; done; ";
    write("first.txt", meet.formatted("one", "other") + "sleep 1; false");
    write("second.txt", meet.formatted("other", "one"));
    assertEquals(2, run(1, "beside_others=first .ci/run first second").size());
    assertSays("To repeat what failed: .ci/run first\n");
  }

  @Test
  void aPartThatCannotRunFailsUnlessItMayBeLeftOut() throws Exception {
    assertEquals(List.of(), run(1, "IMPOSSIBLE=unit .ci/run"));
    assertSays("unit needs a wand");
    assertEquals(List.of("first"), run(0, "IMPOSSIBLE=unit .ci/run --allow-skips unit first"));
    assertSays("LEFT OUT: unit needs a wand");
  }

  @Test
  void wrongWordsRunNothing() throws Exception {
    for (String words : List.of("firs", "unit/1", "--pending", "''", "'first second'")) {
      assertEquals(List.of(), run(2, ".ci/run " + words));
    }
  }

  private void assertSays(String text) {
    assertTrue(output.contains(text), output);
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(checkout.resolve(file).getParent());
    Files.writeString(checkout.resolve(file), text);
  }

  /** Returns the parts that have run. */
  private List<String> run(int exitCode, String command) throws Exception {
    Path ran = Files.writeString(folder.resolve("ran"), "");
    var builder = new ProcessBuilder("bash", "-c", command).directory(checkout.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.redirectErrorStream(true).start();
    output = process.inputReader().readAllAsString();
    assertEquals(exitCode, process.waitFor(), output);
    return Files.readAllLines(ran);
  }
}
