package dev.kvorum.kvnode.shard.machine.command;

/**
 * A request of a writer: a client that has one request open at a time, and numbers them. A shard
 * needs to remember only the latest one, which may have several writes.
 *
 * @param sequence from 1; higher for each new request, and the same for a repeat
 */
public record WriterRequest(WriterId writer, long sequence) implements RequestId {
  /** How many writes a request may have. An atomic batch is one. */
  public static final int WRITES_MAX = 256;

  /** Throws {@link IllegalArgumentException} for a sequence number below 1. */
  public WriterRequest {
    if (sequence < 1) {
      throw new IllegalArgumentException("a writer's request with the number " + sequence);
    }
  }
}
