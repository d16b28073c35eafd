package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.PageReader;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.RequestFailedException;
import dev.kvorum.client.http.Response;
import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.client.http.RetryPolicies;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads whole pages of a range. A page that is cut off is read again, from another node if there is
 * one: reading changes nothing.
 */
final class RangePages {

  private static final String ROW_BEGINS = "{\"key";

  private final RetryLoop nodes;

  /**
   * @param rows in JSON, each a line
   * @param cursor of the rest, empty at the end
   */
  record Page(List<String> rows, Optional<String> cursor) {}

  RangePages(Endpoints endpoints) {
    this.nodes = new RetryLoop(endpoints);
  }

  Page read(String target) {
    try {
      return nodes.send(() -> Request.get(target), RetryPolicies.page(), RangePages::page);
    } catch (RequestFailedException failed) {
      throw switch (failed.failure()) {
        case Failure.Answered answered when !answered.detail().isTransient() ->
            RequestFailures.of(answered.detail());
        case Failure.Unreachable nobody -> givenUp(nobody.cause().getMessage());
        case Failure.Answered _, Failure.Lost _ -> givenUp(failed.getMessage());
      };
    }
  }

  private static CommandFailedException givenUp(String why) {
    return new CommandFailedException(
        ExitCode.FAILED,
        "a page can't be read after " + RetryPolicies.PAGE_TRIES_MAX + " tries: " + why,
        "");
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
