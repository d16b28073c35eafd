package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.call.Writer;
import dev.kvorum.client.http.WriteOutcome;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Sends the batches of one connection, one after the other, on a thread of its own. While one is
 * under way, another one may wait; beyond that, the thread that reads the file blocks.
 */
final class BatchSender implements Runnable {

  private static final long POLL_MILLIS = 100;

  private final BatchConnection connection;
  private final ImportState state;
  private final LineListener listener;
  private final RepeatWindow window;

  private final BlockingQueue<ImportBatch> batches = new ArrayBlockingQueue<>(1);
  private volatile boolean ended;

  BatchSender(
      BatchConnection connection, ImportState state, LineListener listener, RepeatWindow window) {
    this.window = window;
    this.connection = connection;
    this.state = state;
    this.listener = listener;
  }

  /** Waits while there is no room. A batch that comes after the import was stopped isn't sent. */
  void offer(ImportBatch batch) {
    try {
      boolean taken = false;
      while (!taken && !state.isStopped()) {
        taken = batches.offer(batch, POLL_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts the threads of an import", e);
    }
  }

  /** No batch follows. */
  void end() {
    ended = true;
  }

  @Override
  public void run() {
    try (connection) {
      for (Optional<ImportBatch> next = take(); next.isPresent(); next = take()) {
        send(next.get());
      }
    } catch (RuntimeException failed) {
      state.fail(failed);
    } catch (Error broken) { // such as too little memory: the import must not wait for this thread
      state.fail(new IllegalStateException(broken));
      throw broken;
    }
  }

  /** The next batch, empty at the end. */
  private Optional<ImportBatch> take() {
    try {
      Optional<ImportBatch> next = Optional.empty();
      while (next.isEmpty() && !state.isStopped() && !(ended && batches.isEmpty())) {
        next = Optional.ofNullable(batches.poll(POLL_MILLIS, TimeUnit.MILLISECONDS));
      }
      return next;
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts the threads of an import", e);
    }
  }

  private void send(ImportBatch batch) {
    OpenLines open = new OpenLines(batch.keyHashes());
    try {
      while (connection.hasWriter() && !open.isEmpty() && !state.isStopped()) {
        sendWithWriter(batch, open);
      }
      ResendPolicy policy = new ResendPolicy(connection.requestTime());
      while (!open.isEmpty() && !state.isStopped()) {
        attempt(batch, open, open.fromFirst(), policy);
      }
    } finally {
      if (open.isAnyInDoubt()) {
        state.leaveInDoubt();
      }
    }
  }

  /** Makes one request of the writer, and repeats it with the lines that haven't ended. */
  private void sendWithWriter(ImportBatch batch, OpenLines open) {
    ResendPolicy policy = new ResendPolicy(Duration.ZERO); // shards drop a late copy
    List<Integer> lines = open.firstOfEachKey(Writer.LINES_MAX);
    while (!lines.isEmpty() && connection.hasWriter() && !state.isStopped()) {
      lines = attempt(batch, open, lines, policy);
    }
    connection.endRequest();
    if (open.isAnyInDoubt()) { // a late copy would overwrite what follows without this writer
      ImportState.waitFor(connection.requestTime());
    }
  }

  /** Sends the lines once. Returns those that are still open, when they may be sent again. */
  private List<Integer> attempt(
      ImportBatch batch, OpenLines open, List<Integer> lines, ResendPolicy policy) {
    if (!open.isAnyInDoubt()) {
      window.begin();
    } else if (window.isOver()) {
      throw tooLateToRepeat(listener.name(batch, open.firstInDoubt()));
    }
    List<LineAnswer> answers = request(batch, lines);
    List<Integer> stillOpen = open.answer(lines, answers);
    finish(batch, open.first(), open.takeEnded());
    state.goesOn(this);
    if (stillOpen.isEmpty()) {
      return stillOpen;
    }
    LineAnswer obstacle = open.lastAnswer(stillOpen.getFirst());
    state.waitsFor(this, obstacle.reason());
    // A limit passes, however long it takes. But shards forget a writer whose lines are in doubt.
    if (obstacle.equals(LineAnswer.RATE_LIMITED) && !open.isAnyInDoubt()) {
      state.pauseForRateLimit();
      return stillOpen;
    }
    List<WriteOutcome> outcomes = answers.stream().map(LineAnswer::outcome).toList();
    Optional<Duration> pause = policy.pauseAfter(outcomes);
    if (pause.isEmpty()) {
      throw givenUp(listener.name(batch, stillOpen.getFirst()), obstacle);
    }
    if (outcomes.contains(WriteOutcome.UNKNOWN)) {
      ImportState.waitFor(pause.get()); // also at an early end: the user may go on at once
    } else {
      state.pause(pause.get());
    }
    return stillOpen;
  }

  private List<LineAnswer> request(ImportBatch batch, List<Integer> lines) {
    try {
      return connection.send(batch.bodyOf(lines, System.currentTimeMillis()), lines.size());
    } catch (BatchConnection.BadLineException bad) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          listener.name(batch, lines.get(bad.index)) + " was refused: " + bad.getMessage(),
          "Correct that line first.");
    }
  }

  /** Counts what was written up to the first line whose rejection can't be reported. */
  private void finish(ImportBatch batch, int from, List<LineAnswer> answers) {
    int line = from;
    int written = 0;
    try {
      for (LineAnswer answer : answers) {
        listener.ended(batch, line, answer);
        if (answer.outcome() == WriteOutcome.WRITTEN) {
          written++;
        }
        line++;
      }
    } finally {
      state.addWritten(written);
      state.checkpoint().advance(batch, from, line);
    }
  }

  private static CommandFailedException tooLateToRepeat(String line) {
    return new CommandFailedException(
        ExitCode.UNKNOWN,
        "%s may be written or not: no node has confirmed it within %d minutes"
            .formatted(line, Writer.REPEAT_TIME_MAX.toMinutes()),
        "");
  }

  private static CommandFailedException givenUp(String line, LineAnswer answer) {
    boolean unknown = answer.outcome() == WriteOutcome.UNKNOWN;
    return new CommandFailedException(
        unknown ? ExitCode.UNKNOWN : ExitCode.FAILED,
        line
            + (unknown ? " may be written or not" : " could not be written")
            + " after "
            + ResendPolicy.FRUITLESS_TRIES_MAX
            + " tries: "
            + answer.reason(),
        "");
  }
}
