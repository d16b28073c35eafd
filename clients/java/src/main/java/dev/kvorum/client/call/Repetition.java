package dev.kvorum.client.call;

/** What makes it harmless to send a request again that may have been carried out. */
public enum Repetition {
  /** Nothing does: it is sent again only if nothing was done. */
  NEVER,
  /** The request itself: a read, or a write with an {@code Idempotency-Key}. */
  ALWAYS,
  /** A writer. Where nodes take none, nothing does. */
  WRITER,
  /** A writer. Where nodes take none, {@link #KEY}. */
  WRITER_OR_KEY,
  /** An {@code Idempotency-Key} of the transport. Where nodes have no room for it, nothing does. */
  KEY,
  /** A writer. Where nodes take none, the caller accepts that the write is applied again. */
  AT_LEAST_ONCE;

  public boolean hasWriter() {
    return this != NEVER && this != ALWAYS && this != KEY;
  }

  /** What is left where nodes take no writer. */
  public Repetition withoutWriter() {
    return switch (this) {
      case NEVER, WRITER -> NEVER;
      case WRITER_OR_KEY, KEY -> KEY;
      case ALWAYS, AT_LEAST_ONCE -> ALWAYS;
    };
  }
}
