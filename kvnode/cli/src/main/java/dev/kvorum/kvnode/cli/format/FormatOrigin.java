package dev.kvorum.kvnode.cli.format;

/** Who has chosen the format of a file. */
enum FormatOrigin {
  /** It was found from the content, so readers look out for signs of another one. */
  DETECTED,
  /** The user has named it. */
  GIVEN
}
