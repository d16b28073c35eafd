package dev.kvorum.client.http;

import java.util.List;

/** Adds queries to request targets. */
public final class QueryBuilder {

  private QueryBuilder() {}

  /**
   * @param parameters {@code name=value}, encoded
   */
  public static String append(String target, List<String> parameters) {
    if (parameters.isEmpty()) {
      return target;
    }
    return target + (target.indexOf('?') < 0 ? "?" : "&") + String.join("&", parameters);
  }
}
