package dev.kvorum.kvnode.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * The error in a node's response: {@code application/problem+json} (RFC 9457).
 *
 * @param title what was wrong
 * @param detail what was wrong with this request, and what to do
 */
public record ProblemDetail(int status, String type, String title, String detail) {

  private static final int SHOWN_CHARS_MAX = 300;
  private static final int BAD_REQUEST = 400;

  /** Takes any body: a proxy's error page is no problem document. */
  public static ProblemDetail of(int status, byte[] body) {
    try {
      JsonNode document = new ObjectMapper().readTree(body);
      if (document != null && document.isObject()) {
        return new ProblemDetail(
            status,
            document.path("type").asText(""),
            document.path("title").asText(""),
            document.path("detail").asText(""));
      }
    } catch (IOException notJson) {
      // The beginning of the body is shown as it is.
    }
    String text = new String(body, StandardCharsets.UTF_8).strip();
    return new ProblemDetail(
        status, "", "", text.substring(0, Math.min(SHOWN_CHARS_MAX, text.length())));
  }

  /**
   * Whether a 404 means the key, and not the keyspace or a path that another server doesn't know.
   */
  public boolean isMissingKey() {
    return type.endsWith(":key-not-found");
  }

  /**
   * Whether a node says that it did nothing. A proxy that lost its node in the middle of a request
   * doesn't say so, nor does a node that failed during it.
   */
  public boolean isRefusal() {
    return type.startsWith("urn:kvorum:problem:")
        && !type.endsWith(":outcome-unknown")
        && !type.endsWith(":internal-error");
  }

  /**
   * Whether the node isn't ready, for example as it belongs to no cluster yet: it did nothing, and
   * other nodes may serve.
   */
  boolean isOfNodeNotReady() {
    return type.equals("urn:kvorum:problem:not-ready");
  }

  /** Whether the client lacks a credential or a right, or asks a port that doesn't serve it. */
  public boolean isOfAccess() {
    return isRefusal()
        && type.matches(".*:(unauthenticated|forbidden|tls-required|path-not-found)");
  }

  /** The failure of a request of which only this response is known. */
  public CommandFailedException asFailure() {
    return asFailure(status == BAD_REQUEST && isRefusal() ? ExitCode.USAGE : ExitCode.FAILED);
  }

  public CommandFailedException asFailure(ExitCode exitCode) {
    String hint =
        type.endsWith(":unauthenticated")
            ? "\nkv sends the token in the file that KVORUM_TOKEN_FILE names."
            : "";
    return new CommandFailedException(exitCode, summary(), detail + hint);
  }

  /** Title and status, without a period, so that more can follow. */
  public String summary() {
    return title.isEmpty()
        ? "the answer has status " + status
        : firstLower(title) + " (" + status + ")";
  }

  private static String firstLower(String text) {
    return Character.toLowerCase(text.charAt(0)) + text.substring(1);
  }
}
