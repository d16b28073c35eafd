package dev.kvorum.client;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/**
 * In place of {@code @Test}: runs a test on a platform thread and, from Java 21 on, on a virtual
 * one, whose interrupt closes its socket.
 */
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@ExtendWith(OnBothKindsOfThread.Threads.class)
public @interface OnBothKindsOfThread {
  /** Uses reflection, as the tests are compiled for Java 17. */
  final class Threads implements TestTemplateInvocationContextProvider {
    private static final String VIRTUAL = "virtual thread";

    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
      return true;
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
        ExtensionContext context) {
      Stream<String> kinds =
          Runtime.version().feature() < 21
              ? Stream.of("platform thread")
              : Stream.of("platform thread", VIRTUAL);
      return kinds.map(Run::new);
    }

    /** A thread that is not started, of the kind that the test runs on. */
    public static Thread likeThisOne(Runnable task) {
      return create(Thread.currentThread().getName(), task);
    }

    private static Thread create(String kind, Runnable task) {
      if (!kind.equals(VIRTUAL)) {
        return new Thread(task, kind);
      }
      try {
        Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
        var thread =
            (Thread)
                Class.forName("java.lang.Thread$Builder")
                    .getMethod("unstarted", Runnable.class)
                    .invoke(builder, task);
        thread.setName(kind);
        return thread;
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(kind, e);
      }
    }

    private record Run(String kind)
        implements TestTemplateInvocationContext, InvocationInterceptor {
      @Override
      public String getDisplayName(int index) {
        return kind;
      }

      @Override
      public List<Extension> getAdditionalExtensions() {
        return List.of(this);
      }

      @Override
      public void interceptTestTemplateMethod(
          Invocation<Void> test,
          ReflectiveInvocationContext<Method> method,
          ExtensionContext context)
          throws Throwable {
        var failure = new CompletableFuture<Optional<Throwable>>();
        create(
                kind,
                () -> {
                  try {
                    test.proceed();
                    failure.complete(Optional.empty());
                  } catch (Throwable thrown) {
                    failure.complete(Optional.of(thrown));
                  }
                })
            .start();
        if (failure.get().isPresent()) {
          throw failure.get().get();
        }
      }
    }
  }
}
