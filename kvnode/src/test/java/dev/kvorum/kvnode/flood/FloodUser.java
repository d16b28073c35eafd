package dev.kvorum.kvnode.flood;

import java.io.IOException;

/** A user in a keyspace, and the client port on loopback that it asks. */
public record FloodUser(String name, String token, String keyspace, int port) {

  /** Writes the keys that its requests of a size read. */
  void store(Flood.Size size) throws IOException {
    for (int key = 0; key < FloodClient.STORED_KEYS; key++) {
      var client = new FloodClient(this, size, key);
      try (var connection = new FloodConnection()) {
        connection.connect(port, Flood.Reading.READ);
        var answer =
            connection.exchange(client.request("PUT", client.storedKey(), client.value(1 << 20)));
        if (!answer.isDone()) {
          throw new IOException("a key was not stored: " + answer);
        }
      }
    }
  }
}
