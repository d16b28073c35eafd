package dev.kvorum.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.chaos.outcome.Conclusion;
import dev.kvorum.chaos.outcome.Exit;
import dev.kvorum.chaos.run.ChaosRun;
import dev.kvorum.chaos.run.IdleTarget;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run that could not be carried out is announced, too. */
class AnnouncedTest {

  @TempDir private Path folder;
  private final List<Conclusion> announced = new ArrayList<>();

  @Test
  void aStoreThatNeverAnswersIsAnnounced() throws Exception {
    assertEquals(Exit.BROKEN, run(folder));
    assertEquals(List.of(Exit.BROKEN), announced.stream().map(Conclusion::exit).toList());
    String why = announced.getFirst().why();
    assertTrue(why.startsWith("the store does not answer, nothing was done: {503 no-leader="), why);
  }

  @Test
  void aReportThatCanNotBeWrittenIsAnnounced() throws Exception {
    Path file = Files.createFile(folder.resolve("file"));
    assertEquals(Exit.BROKEN, run(file));
    String why = announced.getFirst().why();
    assertTrue(why.startsWith("could not go on: ") && why.contains(file.toString()), why);
  }

  private Exit run(Path report) throws Exception {
    var options = new ChaosOptions();
    try (var store = new FakeStore(FakeStore.Fault.IS_DOWN, true)) {
      ChaosOptions.commandLine(options, Map.of())
          .parseArgs(
              "--cluster=demo",
              "--endpoint=" + store.url(),
              "--comeback=300ms",
              "--report=" + report);
      return new ChaosRun(
              options.settings(),
              new Listener(announced),
              new PrintStream(OutputStream.nullOutputStream()))
          .run();
    }
  }

  /** A cluster without nodes that records announcements. */
  private static final class Listener extends IdleTarget {
    private final List<Conclusion> announced;

    Listener(List<Conclusion> announced) {
      this.announced = announced;
    }

    @Override
    public void announce(Conclusion conclusion, String words) {
      announced.add(conclusion);
    }
  }
}
