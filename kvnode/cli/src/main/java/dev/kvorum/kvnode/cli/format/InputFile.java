package dev.kvorum.kvnode.cli.format;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/** A file with keys and values, whose encoding and layout were found. */
public final class InputFile {

  /** More than the longest row. */
  private static final int SAMPLE_BYTES = 4 << 20;

  private final Opening opening;
  private final OptionalLong size;
  private final TextEncoding encoding;
  private final Layout layout;

  @FunctionalInterface
  private interface Opening {
    InputStream open() throws IOException;
  }

  private InputFile(Opening opening, OptionalLong size, TextEncoding encoding, Layout layout) {
    this.opening = opening;
    this.size = size;
    this.encoding = encoding;
    this.layout = layout;
  }

  /** A file that can be read again. */
  public static InputFile of(Path file, ReadOptions options) throws IOException {
    byte[] sample;
    try (InputStream beginning = Files.newInputStream(file)) {
      sample = beginning.readNBytes(SAMPLE_BYTES);
    }
    TextEncoding encoding = TextEncoding.of(sample, options.encoding());
    long size = Files.size(file);
    Layout layout =
        new LayoutFinder(options)
            .find(new Sample(sample, sample.length == size, encoding, Optional.of(file)));
    return new InputFile(() -> Files.newInputStream(file), OptionalLong.of(size), encoding, layout);
  }

  /** A stream that can be read once. */
  public static InputFile of(InputStream stream, ReadOptions options) throws IOException {
    byte[] sample = stream.readNBytes(SAMPLE_BYTES);
    boolean whole = sample.length < SAMPLE_BYTES;
    TextEncoding encoding = TextEncoding.of(sample, options.encoding());
    Layout layout =
        new LayoutFinder(options).find(new Sample(sample, whole, encoding, Optional.empty()));
    InputStream all = new SequenceInputStream(new ByteArrayInputStream(sample), stream);
    return new InputFile(() -> all, OptionalLong.empty(), encoding, layout);
  }

  /** Its length in bytes, where it is known; then it can be read again. */
  public OptionalLong size() {
    return size;
  }

  /** The detected encoding and layout, as text for the user. */
  public String description() {
    return encoding.charset().name() + ", " + layout.description();
  }

  /** The rows from the first one on. */
  public RowReader open() throws IOException {
    return layout.open(encoding.open(opening.open()));
  }
}
