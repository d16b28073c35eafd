package dev.kvorum.kvnode.cli.local;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.InjectableValues;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.kvorum.kvnode.cli.shell.FileSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A record in a JSON file that is replaced atomically: written beside it, forced, and renamed. */
record JsonFile<T>(Path path, Class<T> type) {

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
          // The default of a member that the bootstrap record leaves out.
          .injectableValues(new InjectableValues.Std().addValue(String.class, ""))
          .build();

  Optional<T> read() throws IOException {
    if (!Files.exists(path)) {
      return Optional.empty();
    }
    try {
      return Optional.of(JSON.readValue(Files.readAllBytes(path), type));
    } catch (JacksonException unreadable) {
      throw new IOException(
          path + " cannot be read: " + unreadable.getOriginalMessage(), unreadable);
    }
  }

  void write(T content) throws IOException {
    FileSync.replace(path, JSON.writeValueAsString(content) + "\n");
  }
}
