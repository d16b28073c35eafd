package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.PageReader;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads whole pages of a range. A page that is cut off is read again, from another node if there is
 * one: reading changes nothing.
 */
final class RangePages {

  private static final int TRIES_MAX = 30;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final String ROW_BEGINS = "{\"key";

  private final Duration timeout;
  private final List<Endpoint> endpoints;

  /**
   * @param rows in JSON, each a line
   * @param cursor of the rest, empty at the end
   */
  record Page(List<String> rows, Optional<String> cursor) {}

  RangePages(Endpoints endpoints) {
    this.timeout = endpoints.timeout();
    this.endpoints = new ArrayList<>(endpoints.all());
  }

  Page read(String target) {
    String why = "";
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      if (tries > 0) {
        Collections.rotate(endpoints, -1);
        LockSupport.parkNanos(PAUSE.toNanos());
      }
      try (HttpConnection connection = new Endpoints(endpoints, timeout).connect()) {
        Response response = connection.exchange(Request.get(target));
        Optional<ProblemDetail> problem = response.problem();
        if (problem.isEmpty()) {
          return page(response);
        }
        if (!problem.get().isTransient()) {
          throw RequestFailures.of(problem.get());
        }
        why = problem.get().summary();
      } catch (IOException broken) {
        why = String.valueOf(broken.getMessage());
      }
    }
    throw new CommandFailedException(
        ExitCode.FAILED, "a page can't be read after " + TRIES_MAX + " tries: " + why, "");
  }

  private static Page page(Response response) throws IOException {
    List<String> rows = new ArrayList<>();
    Optional<String> cursor =
        PageReader.read(
            response,
            line -> {
              if (!line.startsWith(ROW_BEGINS)) {
                throw new IOException("a line of the answer is no row: " + line);
              }
              rows.add(line);
            });
    return new Page(rows, cursor);
  }
}
