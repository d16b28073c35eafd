package dev.kvorum.kvnode.shard.route;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** A latch whose waiters sleep in native code and hold their carriers, as reads of a disk do. */
public final class NativeLatch {

  private static final int PAUSE_MICROS = 10_000;

  private static final MethodHandle USLEEP =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().find("usleep").orElseThrow(),
              FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

  private volatile boolean open;

  public void open() {
    open = true;
  }

  public void await() {
    while (!open) {
      try {
        int _ = (int) USLEEP.invokeExact(PAUSE_MICROS);
      } catch (Throwable e) {
        throw new AssertionError(e);
      }
    }
  }
}
