package dev.kvorum.kvnode.cli.keys;

import static dev.kvorum.client.Option.idempotencyKey;
import static dev.kvorum.client.Option.noTtl;

import dev.kvorum.client.Condition;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.WriteResult;
import dev.kvorum.kvnode.cli.shell.CallFailures;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.text.TtlText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that all writes of a key have. */
final class WriteOptions {

  @Option(
      names = "--if-match",
      paramLabel = "ETAG",
      description = "Only if the key has this version, as get --json prints it; * is any version.")
  private Optional<String> ifMatch = Optional.empty();

  @Option(
      names = "--idempotency-key",
      paramLabel = "NAME",
      description =
          "A name for this write: however often it is sent, it is applied once (kept for 10"
              + " minutes).")
  private Optional<String> idempotencyKey = Optional.empty();

  boolean expectsVersion() {
    return ifMatch.isPresent();
  }

  boolean areGiven() {
    return ifMatch.isPresent() || idempotencyKey.isPresent();
  }

  Condition condition() {
    return ifMatch.isEmpty()
        ? Condition.always()
        : Condition.ifMatch(printable("--if-match", quoted(ifMatch.get())));
  }

  /**
   * @param others those of the verb itself
   */
  dev.kvorum.client.Option[] options(List<dev.kvorum.client.Option> others) {
    var options = new ArrayList<>(others);
    if (idempotencyKey.isPresent()) {
      options.add(idempotencyKey(printable("--idempotency-key", idempotencyKey.get())));
    }
    return options.toArray(new dev.kvorum.client.Option[0]);
  }

  /** The option of a {@code --ttl}, if one is given. */
  static List<dev.kvorum.client.Option> ttl(Optional<String> text) {
    return ttl(text, TtlText.FORM);
  }

  /** As {@link #ttl}; a put also takes {@code keep}. */
  static List<dev.kvorum.client.Option> ttlOfPut(Optional<String> text) {
    return text.equals(Optional.of(TtlText.KEEP))
        ? List.of(dev.kvorum.client.Option.keepTtl())
        : ttl(text, TtlText.FORM_OF_PUT);
  }

  private static List<dev.kvorum.client.Option> ttl(Optional<String> text, String form) {
    if (text.isEmpty()) {
      return List.of();
    }
    long millis =
        TtlText.parse(text.get())
            .orElseThrow(() -> CommandFailedException.usage("--ttl takes " + form, ""))
            .orElseThrow();
    return List.of(millis == 0 ? noTtl() : dev.kvorum.client.Option.ttl(Duration.ofMillis(millis)));
  }

  CommandFailedException failure(KvorumException failed) {
    return CallFailures.ofWrite(failed, ifUnknown(idempotencyKey, "the key"));
  }

  /** The advice after an unknown outcome. */
  static String ifUnknown(Optional<String> idempotencyKey, String keys) {
    return "It may have been applied, may still be applied later, or never will be.\n"
        + (idempotencyKey.isPresent()
            ? "Repeat the same command: with its --idempotency-key it is applied once."
            : "Read "
                + keys
                + " to see. With --idempotency-key NAME a write can be repeated safely.");
  }

  static CommandFailedException failure(WriteResult.ConditionFailed failed) {
    return unchanged(
        failed
            .current()
            .map(tag -> "the key exists with etag " + tag)
            .orElse("there is no such key"));
  }

  static CommandFailedException unchanged(String why) {
    return new CommandFailedException(ExitCode.NOT_FOUND, why, "Nothing was changed.");
  }

  static String printable(String option, String text) {
    if (text.chars().anyMatch(c -> c < ' ' || c > '~')) {
      throw CommandFailedException.usage(option + " may only have printable ASCII characters", "");
    }
    return text;
  }

  /** Shells remove quotes: 12 and "12" are the same here. */
  private static String quoted(String tag) {
    if (tag.startsWith("W/")) { // the node refuses it and says why
      return "W/" + quoted(tag.substring(2));
    }
    return tag.equals("*") || tag.startsWith("\"") ? tag : "\"" + tag + "\"";
  }
}
