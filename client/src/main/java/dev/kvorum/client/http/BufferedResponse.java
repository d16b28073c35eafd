package dev.kvorum.client.http;

/** A node's success that was read to its end. */
public record BufferedResponse(int status, byte[] body) {

  static BufferedResponse of(Response response) throws NoResponseException {
    return new BufferedResponse(response.status(), response.bytes());
  }
}
