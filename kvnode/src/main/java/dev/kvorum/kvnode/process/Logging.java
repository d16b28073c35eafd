package dev.kvorum.kvnode.process;

import dev.kvorum.kvnode.warmup.ScratchCluster;
import java.util.List;
import java.util.logging.ConsoleHandler;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Configures java.util.logging, the backend of {@link System.Logger}, for logfmt on standard error.
 */
public final class Logging {

  /**
   * Libraries whose INFO messages at each start are noise. The strong references keep their levels
   * from being garbage-collected.
   */
  private static final List<Logger> QUIET = List.of(Logger.getLogger("io.helidon"));

  private Logging() {}

  public static void begin() {
    Logger root = Logger.getLogger("");
    for (var handler : root.getHandlers()) {
      root.removeHandler(handler);
    }
    var console = new ConsoleHandler();
    console.setFormatter(new LogfmtFormatter());
    console.setFilter(_ -> !ScratchCluster.ownsCurrentThread());
    root.addHandler(console);
    QUIET.forEach(logger -> logger.setLevel(Level.WARNING));
  }
}
