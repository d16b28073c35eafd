package dev.kvorum.kvnode.cli.format;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/** Writes the rows of one {@link FileFormat}. Closing it leaves the stream open. */
interface RowWriter extends Closeable {

  void write(CopiedRow row, Optional<ExportMark> mark) throws IOException;

  /** Writes what an export without rows consists of. */
  void writeEmptyExport() throws IOException;
}
