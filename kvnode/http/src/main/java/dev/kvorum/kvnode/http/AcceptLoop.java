package dev.kvorum.kvnode.http;

import io.helidon.webserver.WebServer;
import java.lang.reflect.Field;
import java.util.Map;

/**
 * Helidon's loop that accepts the connections of one server. Helidon ends that loop and closes the
 * port at its first exception, while {@link WebServer#isRunning} stays true. Only a private field
 * shows the end, so this class reads it by reflection.
 */
final class AcceptLoop {

  private final Object listener;
  private final Field running;

  AcceptLoop(WebServer server) {
    var listeners = (Map<?, ?>) read(field(server, "listeners"), server);
    listener = listeners.values().iterator().next();
    running = field(listener, "running");
  }

  /** Also true once the server is being stopped. Any thread. */
  boolean hasEnded() {
    return !(Boolean) read(running, listener);
  }

  private static Field field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new LinkageError("this version of Helidon has no field " + name, e);
    }
  }

  private static Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError(field + " can't be read", e);
    }
  }
}
