package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.http.BufferedResponse;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.util.Optional;

/** Sends one request; a failure is thrown as a {@link CommandFailedException}. */
final class KvClient {

  /** Without the nodes that said that they are not ready. */
  private Endpoints endpoints;

  KvClient(Endpoints endpoints) {
    this.endpoints = endpoints;
  }

  /** Sends a request that changes nothing: without a response it has failed. */
  BufferedResponse read(Request request) {
    try {
      return exchange(request);
    } catch (NoResponseException lost) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          lost.getMessage(),
          "Reading changes nothing: try again, or another --endpoints.");
    }
  }

  /** Sends a write: without a response its outcome is unknown. */
  BufferedResponse write(Request request, WriteOptions writeOptions) {
    try {
      return exchange(request);
    } catch (NoResponseException lost) {
      throw new CommandFailedException(
          ExitCode.UNKNOWN,
          lost.getMessage() + "; it is not known whether the write was applied",
          WriteFailure.adviceIfUnknown(writeOptions));
    }
  }

  private BufferedResponse exchange(Request request) throws NoResponseException {
    while (true) {
      try (HttpConnection connection = connect()) {
        BufferedResponse bufferedResponse = BufferedResponse.of(connection.exchange(request));
        Optional<ProblemDetail> problem = bufferedResponse.problem();
        if (problem.isEmpty() || !moveToNextNode(connection, problem.get())) {
          return bufferedResponse;
        }
      }
    }
  }

  /** Whether to try the next node: this one isn't ready, so it did nothing, and others are left. */
  boolean moveToNextNode(HttpConnection connection, ProblemDetail problemDetail) {
    Endpoints others = endpoints.after(connection.endpoint());
    if (!problemDetail.is("not-ready") || others.all().isEmpty()) {
      return false;
    }
    endpoints = others;
    return true;
  }

  HttpConnection connect() {
    try {
      return endpoints.connect();
    } catch (Endpoints.NoneReachable nobody) {
      throw EndpointOptions.unreachable(nobody);
    }
  }
}
