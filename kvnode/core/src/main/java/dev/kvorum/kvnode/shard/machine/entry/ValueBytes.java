package dev.kvorum.kvnode.shard.machine.entry;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * What a decoder does with the values of puts. It checks a command in the same way in both cases.
 */
public enum ValueBytes {
  COPIED,
  /** The puts get empty values. */
  SKIPPED;

  byte[] read(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    int end = in.position() + length;
    byte[] bytes = new byte[this == COPIED ? length : 0];
    in.get(bytes).position(end);
    return bytes;
  }
}
