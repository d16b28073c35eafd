package dev.kvorum.kvnode.http.usage;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.IntConsumer;

/** Tells how many bytes are written, before the client has taken them. */
final class CountedOutput extends FilterOutputStream {
  private final IntConsumer counter;

  CountedOutput(OutputStream out, IntConsumer counter) {
    super(out);
    this.counter = counter;
  }

  @Override
  public void write(int next) throws IOException {
    counter.accept(1);
    out.write(next);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    counter.accept(length);
    out.write(bytes, offset, length);
  }
}
