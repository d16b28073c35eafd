package dev.kvorum.chaos.run;

import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.run.Connection.Answer;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The outcome of an operation by its HTTP response ({@code docs/reference/errors.md}). */
final class HttpOutcomes {

  private static final Pattern PROBLEM = Pattern.compile("urn:kvorum:problem:([a-z-]+)");

  private HttpOutcomes() {}

  /** The same for a leaderless keyspace, whose answers don't say whether the key was there. */
  static Output output(Input input, Answer answer, boolean isLeaderless) {
    return switch (output(input, answer)) {
      case Output.Replaced(long version) when isLeaderless -> Output.written(version);
      case Output.Deleted _ when isLeaderless ->
          version(answer).map(Output::written).orElse(Output.UNKNOWN);
      case Output output -> output;
    };
  }

  static Output output(Input input, Answer answer) {
    return switch (input) {
      case Input.Get _ ->
          switch (answer.status()) {
            case 200 ->
                version(answer)
                    .<Output>map(version -> Output.found(answer.body(), version))
                    .orElse(Output.FAILED);
            case 404 -> isMissingKey(answer) ? Output.NOT_FOUND : Output.FAILED;
            default -> Output.FAILED;
          };
      case Input.Put _, Input.Delete _ -> written(answer);
    };
  }

  private static Output written(Answer answer) {
    return switch (answer.status()) {
      case 201 -> version(answer).map(Output::created).orElse(Output.UNKNOWN);
      case 200 -> version(answer).map(Output::replaced).orElse(Output.UNKNOWN);
      case 204 -> Output.DELETED;
      case 404 -> notWritten(answer, isMissingKey(answer) ? Output.NOT_FOUND : Output.FAILED);
      case 412 ->
          notWritten(
              answer,
              version(answer).map(Output::preconditionFailed).orElse(Output.preconditionFailed()));
      default -> notWritten(answer, Output.FAILED);
    };
  }

  /**
   * Only a node knows whether something was written; a proxy that reports an error may not know.
   */
  private static Output notWritten(Answer answer, Output certain) {
    return isOfANode(answer) ? certain : Output.UNKNOWN;
  }

  /**
   * Whether a node answered for certain: with a problem of its own that doesn't call the outcome
   * unknown.
   */
  static boolean isOfANode(Answer answer) {
    return problem(answer).isPresent() && answer.header("kvorum-outcome").isEmpty();
  }

  /** The keyspace may be missing, too. */
  private static boolean isMissingKey(Answer answer) {
    return problem(answer).equals(Optional.of("key-not-found"));
  }

  /** The kind of error; there are only a few kinds. */
  static String errorKind(Answer answer) {
    return answer.status() + " " + problem(answer).orElse("not from a node");
  }

  private static Optional<String> problem(Answer answer) {
    if (!answer.header("content-type").startsWith("application/problem+json")) {
      return Optional.empty();
    }
    Matcher found = PROBLEM.matcher(answer.body());
    return found.find() ? Optional.of(found.group(1)) : Optional.empty();
  }

  private static Optional<Long> version(Answer answer) {
    String tag = answer.header("etag").replace("\"", "");
    return tag.matches("\\d{1,20}") ? Optional.of(Long.parseUnsignedLong(tag)) : Optional.empty();
  }
}
