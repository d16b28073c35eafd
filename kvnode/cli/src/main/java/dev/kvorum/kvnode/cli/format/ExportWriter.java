package dev.kvorum.kvnode.cli.format;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Writes a file that {@link InputFile} reads, and that shows whether it is complete. Closing it
 * leaves the stream open.
 */
public final class ExportWriter implements Closeable {

  private final RowWriter writer;

  /** The newest row waits until it is known whether it is the last one. */
  private Optional<CopiedRow> held = Optional.empty();

  private long rows;

  public ExportWriter(FileFormat format, OutputStream out) throws IOException {
    writer =
        switch (format) {
          case NDJSON -> new JsonRowWriter(out);
          case CSV -> new TableRowWriter(out, ',');
          case TSV -> new TableRowWriter(out, '\t');
        };
  }

  public void write(CopiedRow row) throws IOException {
    writeHeld();
    held = Optional.of(row);
    rows++;
  }

  /** Marks the end. Without this call an import refuses the file. */
  public void complete() throws IOException {
    if (held.isPresent()) {
      writer.write(held.get(), Optional.of(ExportMark.ofLastRow(rows)));
      held = Optional.empty();
    } else {
      writer.writeEmptyExport();
    }
  }

  /** Marks the end of a file that lacks the rest of its range, so that an import asks first. */
  public void endAsPart() throws IOException {
    if (held.isPresent()) {
      writer.write(held.get(), Optional.of(ExportMark.PART));
      held = Optional.empty();
    }
  }

  private void writeHeld() throws IOException {
    if (held.isPresent()) {
      writer.write(held.get(), rows == 1 ? Optional.of(ExportMark.BEGIN) : Optional.empty());
    }
  }

  @Override
  public void close() throws IOException {
    try (writer) {
      writeHeld();
    }
  }
}
