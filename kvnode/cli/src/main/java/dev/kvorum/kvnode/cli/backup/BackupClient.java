package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.PlainTransport;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Response;
import dev.kvorum.kvnode.cli.admin.AdminAnswer;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Sends the many requests of a backup or a restore to admin ports, over connections that it keeps,
 * and prints why it waits. Thread-safe.
 */
final class BackupClient implements AutoCloseable {

  /** Longer than a node needs for the five attempts of a cut, or for the rows of one request. */
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(45);

  /** For restarts and elections, once a node has answered. */
  private static final Duration OUTAGE_MAX = Duration.ofSeconds(90);

  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  /** Jobs set it: some network plugins admit a new pod only after several seconds. */
  private static final String CONNECT_WAIT = "KVORUM_CONNECT_WAIT";

  private final PlainTransport nodes;
  private final Duration connectWait;
  private final PrintStream err;
  private volatile boolean wasAnswered;

  BackupClient(AdminTarget target, CommandEnvironment commandEnvironment) {
    this(new Endpoints(target.endpoints(commandEnvironment), target.timeout()), commandEnvironment);
  }

  BackupClient(Endpoints ports, CommandEnvironment commandEnvironment) {
    err = commandEnvironment.err();
    Duration timeout = ports.timeout().compareTo(TIMEOUT_MIN) > 0 ? ports.timeout() : TIMEOUT_MIN;
    nodes = PlainTransport.sticky(new Endpoints(ports.all(), timeout));
    connectWait = connectWait(commandEnvironment.environment().getOrDefault(CONNECT_WAIT, ""));
  }

  private static Duration connectWait(String text) {
    return text.isBlank()
        ? Duration.ZERO
        : DurationText.parse(text)
            .orElseThrow(
                () ->
                    CommandFailedException.usage(
                        "%s is '%s', which is not a duration".formatted(CONNECT_WAIT, text),
                        "Write for example 30s."));
  }

  static <T> T json(byte[] body, Class<T> type) {
    try {
      return Manifest.JSON.readValue(body, type);
    } catch (IOException e) {
      throw BackupFailures.failed("the answer is not the JSON of a node", "Is this an admin port?");
    }
  }

  /** Sends a request that may be carried out twice, until a node serves or refuses it. */
  byte[] repeat(AdminRequest<?> request) throws CallFailedException {
    return send(request, Repetition.ALWAYS);
  }

  /** As {@link #repeat}, for a request whose failure ends the command. */
  byte[] repeatOrFail(AdminRequest<?> request) {
    try {
      return repeat(request);
    } catch (CallFailedException failed) {
      throw BackupFailures.of(failed);
    }
  }

  /** As {@link #repeatOrFail}, and reads the answer. */
  <A> A read(AdminRequest<A> request) {
    return AdminAnswer.read(repeatOrFail(request), request.route().answer()).value();
  }

  /** Sends a request to the first node that takes a connection, and never again. */
  byte[] once(AdminRequest<?> request) throws CallFailedException {
    nodes.closeIdleConnections();
    return attempt(request);
  }

  /** As {@link #once}, but on a connection that is open, even if its node may have gone. */
  byte[] attempt(AdminRequest<?> request) throws CallFailedException {
    return send(request, Repetition.NEVER);
  }

  private byte[] send(AdminRequest<?> request, Repetition repetition) throws CallFailedException {
    try {
      byte[] body =
          nodes.send(
              request.http(),
              repetition,
              new Waiting(repetition == Repetition.ALWAYS),
              Response::bytes);
      wasAnswered = true;
      return body;
    } catch (CallFailedException failed) {
      wasAnswered |= failed.problem().isPresent();
      throw failed;
    }
  }

  /**
   * Until the first answer a request only waits for a connection, and afterwards for the end of an
   * outage.
   */
  private final class Waiting implements Predicate<Failure> {
    private final boolean isRepeatable;
    private final long firstNanos = System.nanoTime();
    private Duration begunAfter = Duration.ZERO;
    private boolean hasTold;

    Waiting(boolean isRepeatable) {
      this.isRepeatable = isRepeatable;
    }

    @Override
    public boolean test(Failure failure) {
      wasAnswered |= failure.problem().isPresent();
      Duration endedAfter = Duration.ofNanos(System.nanoTime() - firstNanos);
      boolean goesOn =
          wasAnswered
              ? isRepeatable
                  && begunAfter.compareTo(OUTAGE_MAX) < 0
                  && failure.problem().map(ProblemDetail::isOutage).orElse(true)
              : failure instanceof Failure.Unreachable && endedAfter.compareTo(connectWait) < 0;
      if (goesOn && !hasTold && (!wasAnswered || begunAfter.compareTo(SILENCE_MAX) >= 0)) {
        hasTold = true;
        reportRetry(wasAnswered ? OUTAGE_MAX : connectWait, failure);
      }
      begunAfter = endedAfter;
      return goesOn;
    }
  }

  private void reportRetry(Duration limit, Failure failure) {
    err.println(
        "trying again for up to %d s: %s"
            .formatted(limit.toSeconds(), BackupFailures.describe(failure)));
  }

  @Override
  public void close() {
    nodes.close();
  }
}
