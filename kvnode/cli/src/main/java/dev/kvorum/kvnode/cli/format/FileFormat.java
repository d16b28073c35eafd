package dev.kvorum.kvnode.cli.format;

import java.util.Locale;

/** The formats that an export writes. */
public enum FileFormat {
  /** An object in each line, as the HTTP API lists ranges. */
  NDJSON,
  /** Cells with a separator between them, in quotes where needed. */
  CSV,
  /** The same with tabs. */
  TSV;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
