package dev.kvorum.client;

import dev.kvorum.client.call.Transport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A client of one cluster. It is thread-safe: make one, share it, and close it when the program
 * ends. Making it opens no connection and starts no thread.
 */
public final class Kvorum implements AutoCloseable {
  private final Transport transport;
  private final CallSettings settings;
  private final Map<String, Keyspace> keyspaces = new ConcurrentHashMap<>();

  Kvorum(Transport transport, CallSettings settings) {
    this.transport = transport;
    this.settings = settings;
  }

  /**
   * Makes a client from the variables that {@code kv} reads: see {@link KvorumBuilder#environment}.
   *
   * @throws IllegalArgumentException if a variable, or a file that it names, is unusable
   */
  public static Kvorum fromEnvironment() {
    return builder().environment(System.getenv()).build();
  }

  /** Begins a client with the default settings. It reads no variables. */
  public static KvorumBuilder builder() {
    return new KvorumBuilder();
  }

  /**
   * Returns the keyspace of this name, without asking whether it exists. Each cluster has {@code
   * default}.
   */
  public Keyspace keyspace(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name of a keyspace can't be empty");
    }
    return keyspaces.computeIfAbsent(
        name,
        unused -> {
          Operation.utf8(name); // refuses half a surrogate pair
          return new Keyspace(new KeyspaceCalls(name, transport, settings));
        });
  }

  /**
   * Waits for the asynchronous calls that have begun, ends watches, and closes the connections.
   * Later calls fail as not done. Release locks first: one that is still held is {@linkplain
   * Lock#lost lost}, and free only after its TTL.
   */
  @Override
  public void close() {
    transport.close();
  }
}
