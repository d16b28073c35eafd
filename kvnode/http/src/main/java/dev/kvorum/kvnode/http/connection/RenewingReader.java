package dev.kvorum.kvnode.http.connection;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataListener;
import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.LazyString;
import java.nio.charset.Charset;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes each call on to a reader of Helidon, and replaces that reader whenever it is empty. For
 * the connection's thread.
 *
 * <p>A single reader for the whole connection causes long pauses of the garbage collector:
 *
 * <ol>
 *   <li>The reader links each piece that it receives to the next piece, and never removes a link.
 *   <li>A collection moves one piece to the old generation, for example while the client is idle.
 *   <li>Young collections take that piece for alive, and so they copy all later pieces: every byte
 *       that the client sends ends up in the old generation, which only a full collection empties.
 * </ol>
 */
final class RenewingReader extends DataReader {

  private final Supplier<byte @Nullable []> pieces;
  private Consumer<DataReader> addListener = _ -> {};
  private DataReader reader;
  private boolean hasPieces;

  /**
   * @param source gives null at the end of the stream
   */
  @SuppressWarnings("removal") // Helidon has no other constructor, and no interface for a reader
  RenewingReader(Supplier<byte @Nullable []> source) {
    super(source);
    pieces =
        () -> {
          hasPieces = true;
          return source.get();
        };
    reader = DataReader.create(pieces);
  }

  /** The reader that has all unread bytes. */
  DataReader current() {
    if (hasPieces && reader.available() == 0) {
      hasPieces = false;
      reader = DataReader.create(pieces);
      addListener.accept(reader);
    }
    return reader;
  }

  @Override
  public <T> void listener(DataListener<T> listener, T context) {
    addListener = each -> each.listener(listener, context);
    addListener.accept(reader);
  }

  @Override
  public int available() {
    return reader.available();
  }

  @Override
  public void pullData() {
    current().pullData();
  }

  @Override
  public void ensureAvailable() {
    current().ensureAvailable();
  }

  @Override
  public void skip(int length) {
    current().skip(length);
  }

  @Override
  public byte read() {
    return current().read();
  }

  @Override
  public byte lookup() {
    return current().lookup();
  }

  @Override
  public boolean startsWithNewLine() {
    return current().startsWithNewLine();
  }

  @Override
  public boolean startsWith(byte[] prefix) {
    return current().startsWith(prefix);
  }

  @Override
  public BufferData readBuffer() {
    return current().readBuffer();
  }

  @Override
  public BufferData readBuffer(int length) {
    return current().readBuffer(length);
  }

  @Override
  public BufferData getBuffer(int length) {
    return current().getBuffer(length);
  }

  @Override
  public LazyString readLazyString(Charset charset, int length) {
    return current().readLazyString(charset, length);
  }

  @Override
  public String readString(int length, Charset charset) {
    return current().readString(length, charset);
  }

  @Override
  public String readAsciiString(int length) {
    return current().readAsciiString(length);
  }

  @Override
  public byte[] readBytes(int length) {
    return current().readBytes(length);
  }

  @Override
  public String readLine() {
    return current().readLine();
  }

  @Override
  public int findOrNewLine(byte wanted, int lengthMax) {
    return current().findOrNewLine(wanted, lengthMax);
  }

  @Override
  public int findNewLine(int lengthMax) {
    return current().findNewLine(lengthMax);
  }

  @Override
  public String debugDataHex() {
    return current().debugDataHex();
  }
}
