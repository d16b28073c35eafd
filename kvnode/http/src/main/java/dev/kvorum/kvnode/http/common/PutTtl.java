package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.text.TtlText;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a put asks for its key's TTL, in a request or in a line of a batch.
 *
 * @param millis 0 for ever; empty if the put keeps the TTL or names none
 */
public record PutTtl(OptionalLong millis, boolean isKept) {

  /** A put that replaces the key's TTL. */
  public static PutTtl of(OptionalLong millis) {
    return new PutTtl(millis, false);
  }

  /** Empty unless the text has {@link TtlText#FORM_OF_PUT}. */
  public static Optional<PutTtl> parse(String text) {
    return text.equals(TtlText.KEEP)
        ? Optional.of(new PutTtl(OptionalLong.empty(), true))
        : TtlText.parse(text).map(PutTtl::of);
  }

  public Command.Put command(
      byte[] key, byte[] value, Condition condition, Optional<RequestId> requestId) {
    return new Command.Put(key, value, millis, isKept, condition, requestId);
  }
}
