package shop;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * For .ci/openapi: tells whether code on the client's threads finds the application's classes. In
 * Spring Boot's jar, the system class loader doesn't know them.
 */
@RestController
class Loaders implements AutoCloseable {
  private final BlockingQueue<Lookup> ofListener = new LinkedBlockingQueue<>();
  private final Kvorum kvorum =
      Kvorum.builder()
          .environment(System.getenv())
          .listener(event -> ofListener.add(lookUp()))
          .build();

  private record Lookup(Thread thread, String result) {}

  @GetMapping("/loaders")
  String loaders() throws Exception {
    Keyspace keys = kvorum.keyspace("default");
    Thread caller = Thread.currentThread();
    // A callback that is chained after the call has ended runs on the caller, and proves nothing.
    for (int i = 0; i < 100; i++) {
      Lookup callback = keys.async().get("visits/x").thenApply(entry -> lookUp()).get(30, SECONDS);
      Lookup listener = ofListener.poll(30, SECONDS);
      if (listener == null) {
        return "the listener wasn't called";
      }
      if (callback.thread() != caller && listener.thread() != caller) {
        return "callback: " + callback.result() + ", listener: " + listener.result();
      }
    }
    return "nothing ran on the client's threads";
  }

  private static Lookup lookUp() {
    Thread thread = Thread.currentThread();
    try {
      Class.forName(Shop.class.getName(), false, thread.getContextClassLoader());
      return new Lookup(thread, "loaded");
    } catch (ClassNotFoundException e) {
      return new Lookup(thread, "not found on " + thread.getName());
    }
  }

  @Override
  public void close() {
    kvorum.close();
  }
}
