package dev.kvorum.client.call;

import java.lang.System.Logger.Level;

/** The client's log. The logger is looked up at the first message, as that takes a while. */
public final class ClientLog {
  private ClientLog() {}

  public static void warn(String message) {
    logger().log(Level.WARNING, message);
  }

  public static void warn(String message, Throwable cause) {
    logger().log(Level.WARNING, message, cause);
  }

  public static void debug(String message) {
    logger().log(Level.DEBUG, message);
  }

  private static System.Logger logger() {
    return System.getLogger("dev.kvorum.client");
  }
}
