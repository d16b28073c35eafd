package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the body of a batch with {@code format=json} line by line, without a tree of it.
 *
 * <pre>{@code
 * curl -d '{"lines":[{"op":"get","key":"a"}]}' 'http://127.0.0.1:8081/kv/default?format=json'
 * }</pre>
 */
record BatchArray(BatchParser parser, int linesMax) {

  /**
   * @param body valid UTF-8
   */
  List<BatchLine> parse(byte[] body, int from) {
    try (JsonParser json = BatchParser.open(body, from, body.length)) {
      if (json.nextToken() != JsonToken.START_OBJECT
          || !"lines".equals(json.nextFieldName())
          || json.nextToken() != JsonToken.START_ARRAY) {
        throw otherForm();
      }
      List<BatchLine> lines = lines(json);
      if (json.nextToken() != JsonToken.END_OBJECT || json.nextToken() != null) {
        throw otherForm();
      }
      return lines;
    } catch (JsonProcessingException e) {
      throw BatchBody.bad(ProblemType.BAD_BODY, "The body is not JSON: " + Json.summary(e) + ".");
    } catch (IOException e) {
      throw new UncheckedIOException(e); // not from an array
    }
  }

  private List<BatchLine> lines(JsonParser json) throws IOException {
    List<BatchLine> lines = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (lines.size() == linesMax) {
        throw BatchBody.tooManyLines(linesMax);
      }
      try {
        lines.add(parser.parse(json));
      } catch (BatchParser.BadLine e) {
        throw BatchBody.badLine(lines.size() + 1, e.what());
      }
      if (lines.size() % BatchBody.LINES_AT_ONCE == 0) {
        Thread.yield();
      }
    }
    return lines;
  }

  private static Problem.ProblemException otherForm() {
    return BatchBody.bad(
        ProblemType.BAD_BODY,
        "With format=json the body is one object whose only member is lines, such as"
            + " {\"lines\":[{\"key\":\"a\",\"value\":\"x\"}]}.");
  }
}
