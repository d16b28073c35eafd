package dev.kvorum.kvnode.cli.format;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Optional;

/** A file with keys and values, whose encoding and layout were found. */
public final class InputFile {

  /** More than the longest row. */
  private static final int SAMPLE_BYTES = 4 << 20;

  private final Opening opening;
  private final boolean isBlank;
  private final TextEncoding encoding;
  private final Layout layout;

  /** Gives the bytes of a file from the first one on. */
  @FunctionalInterface
  public interface Opening {
    InputStream open() throws IOException;
  }

  private InputFile(Opening opening, Sample sample, ReadOptions options) throws IOException {
    this.opening = opening;
    isBlank = sample.isBlank();
    encoding = sample.encoding();
    layout = new LayoutFinder(options).find(sample);
  }

  /** A file that can be read again. */
  public static InputFile of(Opening file, ReadOptions options) throws IOException {
    try (InputStream beginning = file.open()) {
      return new InputFile(file, sample(beginning, Optional.of(file), options), options);
    }
  }

  /** A stream that can be read once. */
  public static InputFile of(InputStream stream, ReadOptions options) throws IOException {
    Sample sample = sample(stream, Optional.empty(), options);
    InputStream all = new SequenceInputStream(new ByteArrayInputStream(sample.bytes()), stream);
    var input = new InputFile(() -> all, sample, options);
    input.layout.checkBeginning(sample);
    return input;
  }

  private static Sample sample(InputStream in, Optional<Opening> file, ReadOptions options)
      throws IOException {
    byte[] bytes = in.readNBytes(SAMPLE_BYTES);
    return new Sample(
        bytes, bytes.length < SAMPLE_BYTES, TextEncoding.of(bytes, options.encoding()), file);
  }

  /** Whether it has nothing but white space, as the file that a failed dump has left. */
  public boolean isBlank() {
    return isBlank;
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
