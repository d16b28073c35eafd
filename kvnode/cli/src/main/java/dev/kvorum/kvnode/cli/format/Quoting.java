package dev.kvorum.kvnode.cli.format;

/** What a quote at the start of a cell means. */
public enum Quoting {
  /** It encloses the cell, as in RFC 4180 and in the files of spreadsheets. */
  ON,
  /** It is text, as in the files of cut, awk and databases. */
  OFF
}
