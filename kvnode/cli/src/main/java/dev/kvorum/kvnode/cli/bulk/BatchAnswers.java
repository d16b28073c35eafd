package dev.kvorum.kvnode.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.kvorum.client.http.AnswerJudge;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.Response;
import dev.kvorum.client.http.WriteOutcome;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Reads what a node answers to the lines of a request, a JSON object for each. */
final class BatchAnswers {

  private static final JsonFactory JSON = new JsonFactory();

  private static final LineAnswer MISSING =
      new LineAnswer(WriteOutcome.UNKNOWN, "the answer ended before this line");

  private static final int NOT_FOUND = 404;

  private BatchAnswers() {}

  /**
   * @param lines how many were sent; those without an answer are unknown
   * @param writer that of the request
   * @throws CommandFailedException where there is no such keyspace
   */
  static List<LineAnswer> read(Response response, int lines, Optional<String> writer) {
    List<LineAnswer> answers = new ArrayList<>(lines);
    // The last object counts the lines. It is read, too, so that the connection can be used again.
    try (JsonParser json = JSON.createParser(response.body())) {
      while (json.nextToken() == JsonToken.START_OBJECT) {
        LineAnswer answer = answer(json, writer);
        if (answers.size() < lines) {
          answers.add(answer);
        }
      }
    } catch (IOException brokenOff) {
      String why = new NoResponseException(response.endpoint(), brokenOff).getMessage();
      return filled(answers, lines, new LineAnswer(WriteOutcome.UNKNOWN, why));
    }
    return filled(answers, lines, MISSING);
  }

  static List<LineAnswer> all(int lines, WriteOutcome outcome, String reason) {
    return Collections.nCopies(lines, new LineAnswer(outcome, reason));
  }

  private static LineAnswer answer(JsonParser json, Optional<String> writer) throws IOException {
    int status = 0;
    String type = "";
    String detail = "";
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      switch (name) {
        case "status" -> status = json.getIntValue();
        case "type" -> type = json.getText().replace(AnswerJudge.TYPE_PREFIX, "");
        case "detail" -> detail = json.getText();
        default -> json.skipChildren();
      }
    }
    if (status == NOT_FOUND) { // of a put only the keyspace can be missing, and of all others, too
      throw new CommandFailedException(ExitCode.FAILED, "there is no such keyspace", detail);
    }
    if (status == 0) { // the object that counts the lines
      return MISSING;
    }
    if (writer.isPresent() && LineAnswer.refusesWriter(status, type)) {
      return LineAnswer.WRITER_REFUSED;
    }
    WriteOutcome outcome =
        type.equals("superseded") ? WriteOutcome.UNKNOWN : AnswerJudge.outcomeOf(status);
    return outcome == WriteOutcome.WRITTEN
        ? new LineAnswer(outcome, "", status)
        : new LineAnswer(
            outcome, "status " + status + (detail.isEmpty() ? "" : ": " + detail), status);
  }

  private static List<LineAnswer> filled(List<LineAnswer> answers, int lines, LineAnswer missing) {
    answers.addAll(Collections.nCopies(lines - answers.size(), missing));
    return answers;
  }
}
