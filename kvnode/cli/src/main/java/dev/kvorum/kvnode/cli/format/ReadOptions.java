package dev.kvorum.kvnode.cli.format;

import java.nio.charset.Charset;
import java.util.Optional;
import java.util.Set;

/**
 * The options that the user gives for a file. Everything else is found from its content.
 *
 * @param keyColumn a name in the header or in JSON, or a number from 1
 * @param ignoredFields members or columns that say nothing about a key, whatever their names
 */
public record ReadOptions(
    Optional<ImportFormat> format,
    Optional<Charset> encoding,
    Optional<Character> separator,
    Optional<Quoting> quoting,
    HeaderChoice header,
    Optional<String> keyColumn,
    Optional<String> valueColumn,
    Set<String> ignoredFields) {

  public static final ReadOptions NONE =
      new ReadOptions(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          new HeaderChoice.Find(),
          Optional.empty(),
          Optional.empty(),
          Set.of());

  /** Throws {@link IllegalArgumentException} for columns in a format that has none. */
  public ReadOptions {
    if ((keyColumn.isPresent() || valueColumn.isPresent())
        && format.isPresent()
        && !format.get().hasColumns()) {
      throw new IllegalArgumentException(
          "--format " + format.get() + " takes neither --key-column nor --value-column");
    }
  }

  boolean namesColumns() {
    return keyColumn.isPresent() || valueColumn.isPresent();
  }
}
