package dev.kvorum.client.admin;

import dev.kvorum.client.http.Request;

/** A request for a route whose answer is an {@code A}. */
public record AdminRequest<A>(AdminRoute<?, A> route, Request http) {
  /**
   * @param value not encoded
   */
  public AdminRequest<A> withParameter(String name, Object value) {
    if (!route.parameters().contains(name)) {
      throw new IllegalArgumentException(route.path() + " has no parameter " + name);
    }
    return new AdminRequest<>(
        route, http.withParameter(name + "=" + AdminRoute.encoded(value.toString())));
  }

  public AdminRequest<A> withHeader(String name, String value) {
    return new AdminRequest<>(route, http.with(name, value));
  }

  public boolean isRead() {
    return route.method().equals("GET");
  }
}
