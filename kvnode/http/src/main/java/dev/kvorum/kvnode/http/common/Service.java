package dev.kvorum.kvnode.http.common;

import io.helidon.webserver.http.ServerRequest;

/** Answers the requests under one path. */
public interface Service {

  /**
   * May throw {@link Problem.ProblemException}; any other exception is logged, and the client gets
   * 500.
   */
  HttpResponse answer(ServerRequest request);
}
