package dev.kvorum.client.http;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads server-sent events, as far as nodes use them: each has at most one line of data. */
public final class ServerEvents {
  private final BufferedReader lines;

  public ServerEvents(InputStream body) {
    lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
  }

  /**
   * @param name empty for a change
   * @param id the cursor after it, if it has one
   * @param data empty for an event that only brings a cursor
   */
  public record Event(String name, Optional<String> id, String data) {}

  /** Empty at the end of the stream; an event that is cut off counts as none. */
  public Optional<Event> next() throws IOException {
    String name = "";
    Optional<String> id = Optional.empty();
    String data = "";
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.isEmpty()) {
        return Optional.of(new Event(name, id, data));
      }
      if (line.startsWith("event: ")) {
        name = line.substring("event: ".length());
      } else if (line.startsWith("id: ")) {
        id = Optional.of(line.substring("id: ".length()));
      } else if (line.startsWith("data: ")) {
        data = line.substring("data: ".length());
      }
    }
    return Optional.empty();
  }
}
