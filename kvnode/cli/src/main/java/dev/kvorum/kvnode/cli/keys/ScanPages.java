package dev.kvorum.kvnode.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.PageReader;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.RequestFailedException;
import dev.kvorum.client.http.Response;
import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.client.http.RetryPolicies;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import java.io.IOException;
import java.util.Optional;

/** Prints pages of a scan while they arrive. */
final class ScanPages {

  private final RetryLoop nodes;
  private final RowPrinter printer;
  private final ObjectMapper json = new ObjectMapper();
  private long rowsOfAllPages;

  ScanPages(RetryLoop nodes, RowPrinter printer) {
    this.nodes = nodes;
    this.printer = printer;
  }

  /**
   * @param cursor of the rest, empty at the end
   */
  record Page(long rows, Optional<String> cursor) {}

  Page print(String target) {
    try {
      return nodes.send(() -> Request.get(target), RetryPolicies.firstReady(), this::printRows);
    } catch (RequestFailedException failed) {
      throw switch (failed.failure()) {
        case Failure.Unreachable nobody -> EndpointOptions.unreachable(nobody.cause());
        case Failure.Answered answered -> RequestFailures.of(answered.detail());
        case Failure.Lost lost ->
            cutOff(
                lost.cause() instanceof NoResponseException
                    ? lost.reason()
                    : "the connection broke");
      };
    }
  }

  private Page printRows(Response response) throws IOException {
    long before = rowsOfAllPages;
    Optional<String> cursor =
        PageReader.read(
            response,
            line -> {
              printer.print(line, row(line));
              rowsOfAllPages++;
            });
    return new Page(rowsOfAllPages - before, cursor);
  }

  private JsonNode row(String line) throws IOException {
    JsonNode row = json.readTree(line);
    if (row.has("key") || row.has("key64")) {
      return row;
    }
    throw cutOff(row.path("detail").asText("a line of the answer is no row: " + line));
  }

  private CommandFailedException cutOff(String why) {
    return new CommandFailedException(
        ExitCode.FAILED,
        why + "; the scan is incomplete after " + rowsOfAllPages + " rows",
        "Reading changes nothing: run it again, or go on with --start and the last key.");
  }
}
