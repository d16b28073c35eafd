package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.raft.Invariant;
import io.helidon.webserver.http.ServerRequest;
import java.lang.System.Logger.Level;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Unexpected exceptions: logged under an id. The client gets 500 with that id only. */
public final class InternalErrors {

  private static final System.Logger LOG = System.getLogger(InternalErrors.class.getName());

  private InternalErrors() {}

  public static HttpResponse.Whole answer(Throwable thrown, ServerRequest request) {
    String id = log(thrown, request);
    return Problems.answer(
        new Problem(
            ProblemType.INTERNAL_ERROR,
            "This is a fault of the node. Its log says more under id " + id + ".",
            Map.of("id", id)));
  }

  /** Returns the id. */
  public static String log(Throwable thrown, ServerRequest request) {
    String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    LOG.log(
        Level.ERROR,
        "request failed id=" + id + " method=" + request.prologue().method().text(),
        thrown);
    if (thrown instanceof Invariant.Broken) {
      stopTheProcess(thrown);
    }
    return id;
  }

  /** Calls the default handler for uncaught exceptions, which halts the process. */
  private static void stopTheProcess(Throwable thrown) {
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    if (handler != null) {
      handler.uncaughtException(Thread.currentThread(), thrown);
    }
  }
}
