package dev.kvorum.kvnode.cli.format;

/** The treatment of blanks around the cells of a table. */
enum Blanks {
  /** They belong to the cells. */
  KEPT,
  /** Somebody writes one after each separator, as in {@code key, value}. */
  TRIMMED
}
