package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.PlainTransport;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Response;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.cli.admin.AdminAnswer;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * Sends the many requests of a backup, a restore or a standby's copier to admin ports, over
 * connections that it keeps, and prints why it waits. Thread-safe.
 */
public final class BackupClient implements AutoCloseable {

  /**
   * @param timeoutMin for the answer to one attempt
   * @param outageMax for restarts and elections, once a node has answered
   */
  private record Patience(Duration timeoutMin, Duration outageMax) {
    /** Longer than a node needs for the five attempts of a cut, or for the rows of one request. */
    static final Patience LONG = new Patience(Duration.ofSeconds(45), Duration.ofSeconds(90));

    static final Patience SHORT = new Patience(Duration.ofSeconds(12), Duration.ofSeconds(5));
  }

  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  /** Jobs set it: some network plugins admit a new pod only after several seconds. */
  private static final String CONNECT_WAIT = "KVORUM_CONNECT_WAIT";

  private final Endpoints ports;
  private final CommandEnvironment commandEnvironment;
  private final Patience patience;
  private final PlainTransport nodes;
  private final Duration connectWait;
  private final PrintStream err;
  private volatile boolean wasAnswered;

  public BackupClient(AdminTarget target, CommandEnvironment commandEnvironment) {
    this(new Endpoints(target.endpoints(commandEnvironment), target.timeout()), commandEnvironment);
  }

  BackupClient(Endpoints ports, CommandEnvironment commandEnvironment) {
    this(ports, commandEnvironment, Patience.LONG);
  }

  private BackupClient(Endpoints ports, CommandEnvironment commandEnvironment, Patience patience) {
    this.ports = ports;
    this.commandEnvironment = commandEnvironment;
    this.patience = patience;
    err = commandEnvironment.err();
    Duration timeout = Collections.max(List.of(ports.timeout(), patience.timeoutMin()));
    nodes = PlainTransport.sticky(new Endpoints(ports.all(), timeout));
    connectWait = connectWait(commandEnvironment.environment().getOrDefault(CONNECT_WAIT, ""));
  }

  /**
   * Another client of the same nodes, for a caller that reports a failure and then tries again by
   * itself.
   */
  public BackupClient impatient() {
    return new BackupClient(ports, commandEnvironment, Patience.SHORT);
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

  public static <T> T json(byte[] body, Class<T> type) {
    try {
      return Manifest.JSON.readValue(body, type);
    } catch (IOException e) {
      throw BackupFailures.failed("the answer is not the JSON of a node", "Is this an admin port?");
    }
  }

  /** The request for a page of a shard in a cut. */
  public static AdminRequest<byte[]> rowsOf(Cut cut, CutShard shard, int number) {
    return AdminRoutes.CUT_ROWS
        .of(cut.id())
        .withParameter("shard", shard.id())
        .withParameter("node", shard.node())
        .withParameter("page", number);
  }

  /** The request that brings rows to the open round of a standby. */
  public static AdminRequest<Void> staging(String keyspace, long round, List<BackupRow> rows) {
    return AdminRoutes.STAGE_ROWS
        .with(RowPage.encodeRows(rows), keyspace)
        .withParameter("round", round);
  }

  /** The same for the records of retries that the source's shard with some hashes has. */
  public static AdminRequest<Void> remembering(
      String keyspace, long round, HashRange source, List<BackupRow> records) {
    return staging(keyspace, round, records)
        .withParameter("from", source.from())
        .withParameter("to", source.to());
  }

  /** Sends a request that may be carried out twice, until a node serves or refuses it. */
  public byte[] repeat(AdminRequest<?> request) throws CallFailedException {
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
  public <A> A read(AdminRequest<A> request) {
    return AdminAnswer.read(repeatOrFail(request), request.route().answer()).value();
  }

  /** Sends a request to the first node that takes a connection, and never again. */
  byte[] once(AdminRequest<?> request) throws CallFailedException {
    nodes.closeIdleConnections();
    return attempt(request);
  }

  /** As {@link #once}, but on a connection that is open, even if its node may have gone. */
  public byte[] attempt(AdminRequest<?> request) throws CallFailedException {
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
                  && begunAfter.compareTo(patience.outageMax()) < 0
                  && failure.problem().map(ProblemDetail::isOutage).orElse(true)
              : failure instanceof Failure.Unreachable && endedAfter.compareTo(connectWait) < 0;
      if (goesOn && !hasTold && (!wasAnswered || begunAfter.compareTo(SILENCE_MAX) >= 0)) {
        hasTold = true;
        reportRetry(wasAnswered ? patience.outageMax() : connectWait, failure);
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
