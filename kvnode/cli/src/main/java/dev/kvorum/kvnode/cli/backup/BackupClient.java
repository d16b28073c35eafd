package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.FailedAttempt;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.RequestFailedException;
import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.client.http.RetryPolicies;
import dev.kvorum.client.http.RetryPolicy;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Sends the many requests of a backup or a restore to admin ports, over connections that it keeps,
 * and prints why it waits. Thread-safe.
 */
final class BackupClient implements AutoCloseable {

  /** Longer than a node needs for the five attempts of a cut, or for the rows of one request. */
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(45);

  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  /** Jobs set it: some network plugins admit a new pod only after several seconds. */
  private static final String CONNECT_WAIT = "KVORUM_CONNECT_WAIT";

  private final RetryLoop nodes;
  private final Duration connectWait;
  private final PrintStream err;

  BackupClient(AdminTarget target, CommandEnvironment commandEnvironment) {
    err = commandEnvironment.err();
    Duration timeout = target.timeout().compareTo(TIMEOUT_MIN) > 0 ? target.timeout() : TIMEOUT_MIN;
    nodes =
        new RetryLoop(
            new Endpoints(target.endpoints(commandEnvironment), timeout), RetryLoop.Reuse.KEEP);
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

  static Request post(String target, JsonNode body) {
    return Request.of("POST", target, body.toString().getBytes(StandardCharsets.UTF_8));
  }

  static <T> T json(byte[] body, Class<T> type) {
    try {
      return Manifest.JSON.readValue(body, type);
    } catch (IOException e) {
      throw BackupFailures.failed("the answer is not the JSON of a node", "Is this an admin port?");
    }
  }

  /** Sends a request that may be carried out twice, until a node serves or refuses it. */
  byte[] repeat(Request request) throws RequestFailedException {
    return send(request, RetryPolicies.backupRepeat(connectWait, nodes::wasAnswered));
  }

  /** As {@link #repeat}, for a request whose failure ends the command. */
  byte[] repeatOrFail(Request request) {
    try {
      return repeat(request);
    } catch (RequestFailedException failed) {
      throw BackupFailures.of(failed);
    }
  }

  /** Sends a request to the first node that takes a connection, and never again. */
  byte[] once(Request request) throws RequestFailedException {
    nodes.close(); // a kept connection may be dead
    return send(request, RetryPolicies.backupOnce(connectWait, nodes::wasAnswered));
  }

  private byte[] send(Request request, RetryPolicy policy) throws RequestFailedException {
    return nodes.send(request, policy.reporting(retryReporter())).body();
  }

  private Consumer<FailedAttempt> retryReporter() {
    AtomicBoolean hasTold = new AtomicBoolean();
    return attempt -> {
      if (!nodes.wasAnswered()) {
        if (attempt.number() == 1) {
          reportRetry(connectWait, attempt.failure());
        }
      } else if (attempt.begunAfter().compareTo(SILENCE_MAX) >= 0 && !hasTold.getAndSet(true)) {
        reportRetry(RetryPolicies.BACKUP_TIMEOUT, attempt.failure());
      }
    };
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
