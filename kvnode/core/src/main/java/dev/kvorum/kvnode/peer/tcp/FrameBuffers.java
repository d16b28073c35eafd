package dev.kvorum.kvnode.peer.tcp;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The buffers of one direction of a connection, outside the heap. A large one is used again until
 * the garbage collector takes it. Otherwise each large frame leaves a buffer that only a collection
 * frees.
 */
final class FrameBuffers {
  private static final int STEP_BYTES = 256 << 10;

  private final ByteBuffer small;
  private WeakReference<ByteBuffer> large;

  FrameBuffers(int smallBytes) {
    small = ByteBuffer.allocateDirect(smallBytes);
    large = new WeakReference<>(small);
  }

  /** A buffer of exactly this capacity. It may begin at the same memory as those before. */
  ByteBuffer take(int bytes) {
    ByteBuffer memory = bytes <= small.capacity() ? small : large.get();
    if (memory == null || memory.capacity() < bytes) {
      memory = ByteBuffer.allocateDirect(Math.ceilDiv(bytes, STEP_BYTES) * STEP_BYTES);
      large = new WeakReference<>(memory);
    }
    return memory.slice(0, bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
