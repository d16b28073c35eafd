package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.http.Request;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ReplicaCount;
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

  @Option(
      names = "--w",
      paramLabel = "REPLICAS",
      description =
          "In a leaderless keyspace, the replicas that must have the write on disk: one of"
              + " ${COMPLETION-CANDIDATES}. Default: quorum.")
  private Optional<ReplicaCount> replicas = Optional.empty();

  /** Parameters of a query, already encoded. */
  List<String> parameters() {
    return replicas.stream().map(count -> "w=" + count).toList();
  }

  Request on(Request request) {
    try {
      Request conditional =
          ifMatch.map(tag -> request.with("If-Match", quoted(tag))).orElse(request);
      return idempotencyKey
          .map(name -> conditional.with("Idempotency-Key", name))
          .orElse(conditional);
    } catch (IllegalArgumentException wrong) {
      throw CommandFailedException.usage(String.valueOf(wrong.getMessage()), "");
    }
  }

  /** Whether repeating the same command is harmless. */
  boolean repeatable() {
    return idempotencyKey.isPresent();
  }

  boolean expectsVersion() {
    return ifMatch.isPresent();
  }

  /** Shells remove quotes: 12 and "12" are the same here. */
  private static String quoted(String tag) {
    if (tag.startsWith("W/")) { // the node refuses it and says why
      return "W/" + quoted(tag.substring(2));
    }
    return tag.equals("*") || tag.startsWith("\"") ? tag : "\"" + tag + "\"";
  }
}
