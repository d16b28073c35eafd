package dev.kvorum.kvnode.cli.keys;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.kvorum.client.Change;
import dev.kvorum.client.From;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.WatchListener;
import dev.kvorum.client.http.Failure;
import dev.kvorum.kvnode.cli.shell.CallFailures;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Output;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Prints what a watch finds, and why it waits. */
final class WatchPrinter implements WatchListener {

  private static final int GONE = 410;

  private final PrintStream out;
  private final PrintStream err;
  private final boolean isJson;
  private final boolean printsCursors;
  private final RowPrinter rows;
  private final CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();

  /** Whether the line that announces a list is yet to be printed. */
  private boolean isStartDue;

  /** The reason for waiting, as it was printed last. */
  private String said = "";

  WatchPrinter(
      CommandEnvironment commandEnvironment, Output output, From from, boolean isOfAllChanges)
      throws IOException {
    out = commandEnvironment.out();
    err = commandEnvironment.err();
    isJson = output.isJson();
    printsCursors = isJson && isOfAllChanges;
    rows = new RowPrinter(out, output);
    isStartDue = from == From.START;
  }

  /** Whether the watch has failed because changes were missed. */
  static boolean hasMissedChanges(KvorumException failed) {
    return failed.problem().filter(p -> p.status() == GONE && !p.type().isEmpty()).isPresent();
  }

  /** Waits until the output is closed, or returns what has ended the watch. */
  Optional<Throwable> awaitEnd() {
    return end.join();
  }

  /** The watch has begun. Its own thread may notice that before the one that has started it. */
  synchronized void begin() {
    said = "";
    if (isStartDue) {
      isStartDue = false;
      mark("start");
    }
  }

  @Override
  public void onChange(Change change) {
    begin();
    try {
      rows.print(change);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    flush();
  }

  @Override
  public void onCursor(String cursor) {
    if (printsCursors) {
      out.println(
          JsonNodeFactory.instance.objectNode().put("type", "cursor").put("cursor", cursor));
      flush();
    }
  }

  @Override
  public void onListed() {
    begin();
    mark("listed");
  }

  @Override
  public void onReset() {
    begin();
    mark("start");
  }

  private void mark(String type) {
    if (isJson) {
      out.println("{\"type\":\"" + type + "\"}");
      flush();
    }
  }

  private void flush() {
    if (out.checkError()) {
      end.complete(Optional.empty());
    }
  }

  @Override
  public synchronized void onRetry(KvorumException cause) {
    Failure last = CallFailures.last(cause).orElse(null);
    String reason = CallFailures.reason(cause);
    if (last instanceof Failure.Unreachable nobody) {
      err.println("no node can be reached: trying again (" + nobody.cause().getMessage() + ")");
    } else if (last instanceof Failure.Lost lost) {
      err.println("lost the connection to " + lost.endpoint() + ": going on elsewhere");
    } else if (hasMissedChanges(cause)) {
      err.println("changes were missed: all keys follow again");
    } else if (!reason.equals(said)) {
      err.println("waiting: " + reason);
    }
    said = reason;
  }

  @Override
  public void onError(Throwable cause) {
    end.complete(Optional.of(cause));
  }
}
