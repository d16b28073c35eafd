package dev.kvorum.client;

import dev.kvorum.client.http.AnswerJudge;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import java.io.EOFException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes operations as the lines of a batch, and reads the node's replies to them. */
final class BatchLines {
  private static final byte[] NOTHING = new byte[0];
  private static final int LINE_OVERHEAD_BYTES = 192;

  private BatchLines() {}

  /** No line of this operation is longer. */
  static int bytesMax(Operation operation) {
    return LINE_OVERHEAD_BYTES + (operation.key().length + operation.value().length) / 3 * 4;
  }

  /**
   * @param operations with simple conditions, and no options but those of a line
   */
  static Request request(String keyspace, List<Operation> operations) {
    var lines = new StringBuilder();
    for (Operation operation : operations) {
      append(lines, operation);
    }
    return Request.of(
            "POST",
            KeyTarget.ofKeyspace(keyspace),
            lines.toString().getBytes(StandardCharsets.ISO_8859_1))
        .with("Content-Type", "application/x-ndjson");
  }

  private static void append(StringBuilder lines, Operation operation) {
    lines.append("{\"op\":\"").append(operation.type().word).append('"');
    appendBytes(lines, "key", operation.key());
    if (operation.type() == Operation.Type.PUT) {
      appendBytes(lines, "value", operation.value());
    } else if (operation.type() == Operation.Type.ADD) {
      appendText(lines, "by", Long.toString(operation.by()));
    }
    Condition condition = operation.condition();
    if (condition.ifNoneMatch.isPresent()) {
      appendText(lines, "ifNoneMatch", "*");
    } else if (condition.ifMatch.isPresent()) {
      appendText(lines, "ifMatch", condition.ifMatch.get().replace("\"", "\\\""));
    }
    if (condition.ifDeadline.isPresent()) {
      appendText(lines, "ifDeadline", condition.ifDeadline.get());
    }
    for (Option option : operation.options().all()) {
      if (option.kind == Option.Kind.TIME_LEFT) {
        lines.append(",\"ttlMs\":").append(option.number);
      } else if (CallOptions.OF_LINE.contains(option.kind)) {
        appendText(
            lines,
            option.kind == Option.Kind.TTL_IF_NONE ? "ttlIfNone" : option.kind.parameter,
            option.text);
      }
    }
    lines.append("}\n");
  }

  /** What JSON would have to escape goes in base64. */
  private static void appendBytes(StringBuilder lines, String name, byte[] bytes) {
    for (byte b : bytes) {
      if (b < ' ' || b == '"' || b == '\\') {
        appendText(lines, name + "64", Range.base64(bytes));
        return;
      }
    }
    appendText(lines, name, new String(bytes, StandardCharsets.ISO_8859_1));
  }

  private static void appendText(StringBuilder lines, String name, String text) {
    lines.append(",\"").append(name).append("\":\"").append(text).append('"');
  }

  /**
   * @param replies gets them one by one, so it has those that came before a break
   */
  static List<Reply> read(Response response, int lines, List<Reply> replies)
      throws NoResponseException {
    JsonRows.read(
        response,
        row -> {
          if (replies.size() < lines) {
            replies.add(reply(row, response.endpoint()));
          }
        });
    if (replies.size() < lines) {
      throw new NoResponseException(response.endpoint(), new EOFException());
    }
    return replies;
  }

  private static Reply reply(JsonRow row, Endpoint endpoint) {
    int status = (int) row.number("status");
    if (status / 100 == 2) {
      return new Reply(
          status,
          Reply.version(row.optional("etag")),
          row.hasBytes("value") ? row.bytes("value") : NOTHING,
          row.ttl(),
          Optional.empty(),
          false,
          Optional.empty(),
          Optional.empty(),
          OptionalLong.empty());
    }
    String type =
        row.has("type")
            ? row.text("type").replace(AnswerJudge.TYPE_PREFIX, "")
            : "outcome-" + row.text("outcome");
    var problem =
        new ProblemDetail(
            status,
            type,
            type + " (" + status + ")",
            row.optional("detail").orElse(""),
            AnswerJudge.outcomeOf(status));
    return Reply.of(
        new Failure.Answered(
            endpoint,
            problem,
            row.optional("etag"),
            row.optional("ttlMs"),
            Optional.empty(),
            NOTHING));
  }
}
