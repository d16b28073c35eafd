package dev.kvorum.client.http;

import java.io.IOException;

/** Reads a node's success while it arrives. An {@link IOException} fails the attempt. */
@FunctionalInterface
public interface AnswerReader<T> {
  T read(Response response) throws IOException;
}
