package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.JavaProcess;
import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node deletes a replica that it takes for damaged, so a lack of open files must not look so. */
@Tag("slow")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
class EngineShortageTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(names = "MEMORY", mode = EnumSource.Mode.EXCLUDE)
  void aLackOfOpenFilesAtAnyStepIsNoDamage(EngineKind kind) throws Exception {
    List<String> library =
        List.of("-Djava.library.path=" + System.getProperty("java.library.path"));
    ProcessBuilder sweep =
        JavaProcess.of(library, Sweep.class.getName(), List.of(kind.name(), folder.toString()));
    sweep.command().addAll(0, List.of("prlimit", "--nofile=1024"));
    Path log = folder.resolve("log");

    Process process = sweep.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertEquals(0, process.waitFor(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
  }

  /** Leaves 0, 1, 2 and more files to an engine, before and after it is opened, until it works. */
  static final class Sweep {
    private static final byte[] KEY = {1};
    private static final int REPLICAS = 3;
    private static final int CACHE_BYTES = 8 << 20;

    private final Deque<FileInputStream> taken = new ArrayDeque<>();
    private final EngineKind kind;
    private final Path data;
    private boolean hasKey;

    private enum Moment {
      NEVER,
      BEFORE_OPENING,
      AFTER_OPENING
    }

    private Sweep(EngineKind kind, Path data) {
      this.kind = kind;
      this.data = data;
    }

    public static void main(String[] args) throws IOException {
      var sweep = new Sweep(EngineKind.valueOf(args[0]), Path.of(args[1]));
      assertTrue(sweep.works(Moment.NEVER, 0));
      int failures = 0;
      for (Moment moment : List.of(Moment.BEFORE_OPENING, Moment.AFTER_OPENING)) {
        for (int free = 0; !sweep.works(moment, free); free++) {
          assertTrue(sweep.works(Moment.NEVER, 0), "the engine works again");
          failures++;
        }
      }
      assertTrue(failures > 0, "files were short");
    }

    private boolean works(Moment moment, int free) throws IOException {
      try (var engines = new Engines(data, CACHE_BYTES, CACHE_BYTES, new NodeThreads())) {
        try {
          if (moment == Moment.BEFORE_OPENING) {
            takeAllBut(free);
          }
          List<Engine> replicas =
              LongStream.rangeClosed(1, REPLICAS).mapToObj(id -> engines.open(kind, id)).toList();
          if (moment == Moment.AFTER_OPENING) {
            takeAllBut(free);
          }
          replicas.forEach(this::use);
          hasKey = true;
        } finally {
          release(taken.size());
        }
        return true;
      } catch (EngineException e) {
        assertFalse(e.isDamage(), moment + " with " + free + " files: " + e);
        return false;
      }
    }

    private void use(Engine engine) {
      if (hasKey) {
        assertArrayEquals(KEY, engine.get(KEY).orElseThrow());
      }
      engine.apply(new Batch(engine.appliedIndex() + 1).put(KEY, KEY));
      engine.flush();
      engine.compact(() -> false);
    }

    private void takeAllBut(int free) throws IOException {
      try {
        while (true) {
          taken.add(new FileInputStream("/dev/null"));
        }
      } catch (FileNotFoundException e) { // as the JDK reports the limit
        release(free);
      }
    }

    private void release(int count) throws IOException {
      for (int each = 0; each < count; each++) {
        taken.remove().close();
      }
    }
  }
}
