package dev.kvorum.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.JsonFactory;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The client in an application with a class loader of its own, as in Spring Boot's jar and Tomcat.
 */
@Timeout(120)
class ClassLoaderTest {
  @Test
  void callbacksHaveTheApplicationsLoaderAndItIsFreedAfterTheEnd() throws Exception {
    try (var node = new ScriptedNode(ClassLoaderTest::answer)) {
      WeakReference<ClassLoader> application = deploy(node.url());

      while (application.get()
          != null) { // Unlike System.gc(), this clears the soft references of the JDK's caches.
        assertThrows(OutOfMemoryError.class, () -> Arrays.fill(new long[Integer.MAX_VALUE - 8], 0));
        Thread.sleep(500);
      }
    }
  }

  private static String answer(ScriptedNode.Received request) {
    if (request.line().startsWith("GET /watch/")) {
      return "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\nevent: listed\nid: 1\n\n";
    }
    return request.line().startsWith("PATCH") ? ScriptedNode.SILENCE : ScriptedNode.ok(1, "");
  }

  private static WeakReference<ClassLoader> deploy(String url) throws Exception {
    URL[] classPath =
        Stream.of(Kvorum.class, JsonFactory.class, Application.class)
            .map(DependenciesTest::location)
            .toArray(URL[]::new);
    try (var loader = new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader())) {
      var run =
          new FutureTask<>(
              () ->
                  loader
                      .loadClass(Application.class.getName())
                      .getMethod("run", String.class)
                      .invoke(null, url));
      var thread = new Thread(run);
      thread.setContextClassLoader(loader);
      thread.start();

      assertEquals(
          Map.of("future", loader, "listener", loader, "watch", loader, "lost lock", loader),
          run.get());
      return new WeakReference<>(loader);
    }
  }

  /** Builds its client on its own thread, and calls it from one with the default loader. */
  public static final class Application {
    private Application() {}

    /** Returns the context class loader of each kind of callback. */
    public static Map<String, ClassLoader> run(String url) throws Exception {
      Map<String, ClassLoader> seen = new ConcurrentHashMap<>();
      var all = new CountDownLatch(4);
      Consumer<String> note =
          kind -> {
            if (seen.putIfAbsent(kind, Thread.currentThread().getContextClassLoader()) == null) {
              all.countDown();
            }
          };
      var chained = new CompletableFuture<Boolean>();
      try (Kvorum client =
          Kvorum.builder()
              .endpoints(url)
              .timeout(Duration.ofMinutes(1))
              .listener(
                  event -> {
                    chained.join();
                    note.accept("listener");
                  })
              .build()) {
        Thread.currentThread().setContextClassLoader(ClassLoader.getSystemClassLoader());
        Keyspace shop = client.keyspace("shop");
        var unused = shop.async().put("a", new byte[100_000]).thenRun(() -> note.accept("future"));
        chained.complete(true);
        shop.watch(
            "",
            From.NOW,
            new WatchListener() {
              @Override
              public void onChange(Change change) {}

              @Override
              public void onListed() {
                note.accept("watch");
              }
            });
        unused =
            shop.lock("b", Duration.ofSeconds(3), Duration.ofMinutes(1))
                .lost()
                .thenRun(() -> note.accept("lost lock"));
        all.await();
      }
      return seen;
    }
  }
}
