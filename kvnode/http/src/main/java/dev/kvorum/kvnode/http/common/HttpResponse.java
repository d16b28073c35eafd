package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.shard.machine.result.Limit;
import io.helidon.http.Header;
import io.helidon.http.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A response as a value, so that services decide and {@code HttpExchange} sends. */
public sealed interface HttpResponse {

  byte[] NO_BODY = {};

  Status status();

  List<Header> headers();

  /** Memory that it holds until the client has taken it; a stream accounts for its own. */
  int bytes();

  /** Empty unless the response refuses the request at a limit. */
  default Optional<Limit> reachedLimit() {
    return this instanceof Whole whole ? whole.problem().flatMap(Problem::limit) : Optional.empty();
  }

  /** A copy with one more header. */
  HttpResponse with(Header header);

  record Whole(Status status, List<Header> headers, byte[] body, Optional<Problem> problem)
      implements HttpResponse {

    public Whole(Status status, List<Header> headers, byte[] body) {
      this(status, headers, body, Optional.empty());
    }

    @Override
    public int bytes() {
      return body.length;
    }

    @Override
    public Whole with(Header header) {
      return new Whole(status, plus(headers, header), body, problem);
    }
  }

  /**
   * Written piece by piece. The first piece is read before the status is sent; a later failure
   * closes the connection.
   */
  record Streamed(Status status, List<Header> headers, Body body) implements HttpResponse {
    @Override
    public int bytes() {
      return 0;
    }

    @Override
    public Streamed with(Header header) {
      return new Streamed(status, plus(headers, header), body);
    }
  }

  interface Body {
    void writeTo(OutputStream out) throws IOException;
  }

  static Whole empty(Status status, Header... headers) {
    return new Whole(status, List.of(headers), NO_BODY);
  }

  private static List<Header> plus(List<Header> headers, Header header) {
    var more = new ArrayList<Header>(headers.size() + 1);
    more.addAll(headers);
    more.add(header);
    return more;
  }
}
