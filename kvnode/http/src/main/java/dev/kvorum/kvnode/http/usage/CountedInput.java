package dev.kvorum.kvnode.http.usage;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.IntConsumer;

/** Tells how many bytes are read. */
final class CountedInput extends FilterInputStream {
  private final IntConsumer counter;

  CountedInput(InputStream in, IntConsumer counter) {
    super(in);
    this.counter = counter;
  }

  @Override
  public int read() throws IOException {
    int next = in.read();
    counter.accept(next < 0 ? 0 : 1);
    return next;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = in.read(bytes, offset, length);
    counter.accept(Math.max(0, count));
    return count;
  }
}
