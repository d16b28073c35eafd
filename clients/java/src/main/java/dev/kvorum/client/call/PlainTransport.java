package dev.kvorum.client.call;

import dev.kvorum.client.http.AnswerReader;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A {@link Transport} that sends requests as they are, without a deadline: for admin ports and
 * imports. Only silence ends an attempt. Thread-safe.
 */
public final class PlainTransport implements AutoCloseable {
  private static final int CONNECTIONS_MAX = 16;

  private final Transport transport;

  private PlainTransport(Endpoints nodes, boolean isSticky) {
    transport =
        new Transport(
            new TransportSettings(
                nodes.all(), Optional.empty(), CONNECTIONS_MAX, nodes.timeout(), false),
            new WriterPool(),
            new ConnectionPool(
                nodes.all(), CONNECTIONS_MAX, System::nanoTime, nodes.timeout(), isSticky),
            0,
            System::currentTimeMillis);
  }

  /** It uses the first node, until that fails. */
  public static PlainTransport sticky(Endpoints nodes) {
    return new PlainTransport(nodes, true);
  }

  /** Each new connection goes to the next node. */
  public static PlainTransport rotating(Endpoints nodes) {
    return new PlainTransport(nodes, false);
  }

  /** Sends the request to the first node that takes a new connection, and never again. */
  public static byte[] once(Endpoints nodes, Request request) throws CallFailedException {
    try (var transport = sticky(nodes)) {
      return transport.send(request, Repetition.NEVER, failure -> false, Response::bytes);
    }
  }

  /** Opens a connection and closes it. */
  public static void checkReachable(Endpoints nodes) throws Endpoints.NoneReachable {
    try (var plain = sticky(nodes)) {
      plain.transport.pool.open(Backoff.noDeadline()).http.close();
    }
  }

  /**
   * @param isWorthRepeating is asked before each repeat that the {@link RetryRules} allow
   */
  public <T> T send(
      Request request,
      Repetition repetition,
      Predicate<Failure> isWorthRepeating,
      AnswerReader<T> reader)
      throws CallFailedException {
    try (Call call = transport.begin(Backoff.noDeadline())) {
      call.repeatOnlyAfter(isWorthRepeating);
      return call.value(request, Exchanges.Mode.PLAIN, repetition, reader);
    }
  }

  /** Over a kept connection that has just died, a certain refusal would be an unknown outcome. */
  public void closeIdleConnections() {
    transport.pool.closeIdle();
  }

  @Override
  public void close() {
    transport.close();
  }
}
