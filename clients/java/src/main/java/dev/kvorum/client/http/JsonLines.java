package dev.kvorum.client.http;

import com.fasterxml.jackson.core.JsonParser;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/** Reads a body of JSON objects while it arrives, each as {@link JsonTexts} does. */
public final class JsonLines implements Closeable {
  private final JsonParser json;

  public JsonLines(InputStream body) throws IOException {
    json = JsonTexts.JSON.createParser(body);
  }

  /** Returns no members at the end. A line that is cut off throws. */
  public Map<String, String> next() throws IOException {
    return JsonTexts.readNext(json);
  }

  @Override
  public void close() throws IOException {
    json.close();
  }
}
