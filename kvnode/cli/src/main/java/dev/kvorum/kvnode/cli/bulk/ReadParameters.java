package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.format.HeaderChoice;
import dev.kvorum.kvnode.cli.format.ImportFormat;
import dev.kvorum.kvnode.cli.format.Quoting;
import dev.kvorum.kvnode.cli.format.ReadOptions;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.nio.charset.Charset;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options that say how a file is to be read. */
final class ReadParameters {

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "One of ${COMPLETION-CANDIDATES}. Else found from the content.")
  private Optional<ImportFormat> format = Optional.empty();

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "Such as utf-16 or windows-1250. Default: UTF-8. A byte order mark wins.")
  private Optional<String> encoding = Optional.empty();

  @Option(
      names = "--separator",
      paramLabel = "CHAR",
      description = "Delimiter between columns; 'tab' for a tab. Else found among , ; | and tab.")
  private Optional<String> separator = Optional.empty();

  @Option(
      names = "--quoting",
      negatable = true,
      description =
          "Whether quotes enclose cells, or are text. Else found from the content; a table that leaves a doubt is refused.")
  private Optional<Boolean> quoting = Optional.empty();

  @Option(
      names = "--header",
      paramLabel = "LINE",
      description = "Line with the names of the columns, or none. Else found.")
  private Optional<String> header = Optional.empty();

  @Option(
      names = "--key-column",
      paramLabel = "COLUMN",
      description = "Name or number of the column with the key. Default: key.")
  private Optional<String> keyColumn = Optional.empty();

  @Option(
      names = "--value-column",
      paramLabel = "COLUMN",
      description = "Name or number of the column with the value. Default: value.")
  private Optional<String> valueColumn = Optional.empty();

  @Option(
      names = "--ignore",
      paramLabel = "FIELD",
      split = ",",
      description =
          "Leave out these members or columns, even if they speak of an expiry or an encoding.")
  private Set<String> ignoredFields = new HashSet<>();

  ReadOptions options() {
    try {
      return new ReadOptions(
          format,
          encoding.map(ReadParameters::charset),
          separator.map(ReadParameters::character),
          quoting.map(isOn -> isOn ? Quoting.ON : Quoting.OFF),
          header.map(HeaderChoice::parse).orElse(new HeaderChoice.Find()),
          keyColumn,
          valueColumn,
          ignoredFields);
    } catch (IllegalArgumentException wrong) {
      throw CommandFailedException.usage(String.valueOf(wrong.getMessage()), "");
    }
  }

  private static Charset charset(String name) {
    try {
      return Charset.forName(name);
    } catch (IllegalArgumentException unknown) {
      throw new IllegalArgumentException(
          "the encoding '" + name + "' is not known; write for example windows-1250", unknown);
    }
  }

  private static char character(String text) {
    if (text.equalsIgnoreCase("tab") || text.equals("\\t")) {
      return '\t';
    }
    if (text.length() != 1 || text.equals("\"")) {
      throw new IllegalArgumentException("--separator is one character, or 'tab'");
    }
    return text.charAt(0);
  }
}
