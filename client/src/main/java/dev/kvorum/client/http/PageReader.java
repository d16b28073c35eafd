package dev.kvorum.client.http;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads a page of a range: a line of JSON per row, and a cursor at the end when there is more. */
public final class PageReader {

  private static final String CURSOR_BEGINS = "{\"cursor\":";

  private PageReader() {}

  /** Takes a row while the page arrives. */
  @FunctionalInterface
  public interface Rows {
    void add(String row) throws IOException;
  }

  /** Returns the cursor of the rest, empty at the end. */
  public static Optional<String> read(Response response, Rows rows) throws IOException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith(CURSOR_BEGINS)) {
        return Optional.ofNullable(
            JsonTexts.read(line.getBytes(StandardCharsets.UTF_8)).get("cursor"));
      }
      rows.add(line);
    }
    return Optional.empty();
  }
}
