package dev.kvorum.kvnode.cli.format;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the rows of a file, one after the other. */
public interface RowReader extends Closeable {

  /**
   * The next row, empty at the end.
   *
   * @throws UnreadableFileException where the rest of the file can't be understood
   */
  Optional<Row> next() throws IOException;

  /** No unread row begins before this line. A line of JSON may have many rows. */
  long resumeLine();

  /** At the end of the file: how it shows that it is only a part of its source, if it does. */
  default Optional<String> gap() {
    return Optional.empty();
  }

  /** What the user should know about the rows so far, such as what was left out. */
  default List<String> warnings() {
    return List.of();
  }
}
