package dev.kvorum.kvnode.engine.disk;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Reads a log or manifest of LevelDB, or a manifest of RocksDB: blocks of 32 KiB with checksummed
 * chunks, where one or more chunks make a record (LevelDB, {@code doc/log_format.md}). Both
 * libraries handle damage in these files badly: LevelDB silently skips damaged records, and RocksDB
 * reads some of them in an endless loop.
 */
public final class RecordLog {

  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEADER_BYTES = 7;

  private static final int NOTHING = 0;
  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int LAST = 4;

  /** After the checksum come the length of the content and the type of the chunk. */
  private static final int LENGTH_AT = 4;

  private static final int TYPE_AT = 6;

  /** How a file may end. */
  public enum End {
    /** The file was synced completely before the next one was begun. */
    WHOLE,
    /** The last record may be torn. Each record is synced before the next is begun. */
    TORN
  }

  /** A chunk with a valid checksum. */
  private record Chunk(int at, int type, int length) {
    int end() {
      return at + HEADER_BYTES + length;
    }

    boolean begins() {
      return type == FULL || type == FIRST;
    }

    boolean ends() {
      return type == FULL || type == LAST;
    }
  }

  private final Path path;
  private final byte[] bytes;
  private final ByteBuffer numbers;

  private RecordLog(Path path, byte[] bytes) {
    this.path = path;
    this.bytes = bytes;
    numbers = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * The manifest of the database in a directory; empty if the file CURRENT is missing.
   *
   * @throws IllegalStateException if the manifest that CURRENT names is missing
   */
  public static Optional<RecordLog> manifestIn(Path directory) throws IOException {
    Path current = directory.resolve("CURRENT");
    if (!Files.exists(current)) {
      return Optional.empty();
    }
    String name = Files.readString(current, StandardCharsets.ISO_8859_1).strip();
    if (!name.matches("MANIFEST-\\d+")) {
      throw new IllegalStateException("CURRENT names no manifest");
    }
    Path manifest = directory.resolve(name);
    if (!Files.isRegularFile(manifest)) {
      throw new IllegalStateException("CURRENT names " + manifest.getFileName() + ": no such file");
    }
    return Optional.of(read(manifest));
  }

  public static RecordLog read(Path path) throws IOException {
    return new RecordLog(path, Files.readAllBytes(path));
  }

  public String name() {
    return String.valueOf(path.getFileName());
  }

  /**
   * Reads all records except a torn last one.
   *
   * @param bytesMax limit for each record: the rest is verified but not returned
   * @throws IllegalStateException with file and offset for any other damage
   */
  public List<byte[]> records(End end, int bytesMax) {
    List<byte[]> records = new ArrayList<>();
    var record = new ByteArrayOutputStream();
    boolean open = false;
    int at = 0;
    while (at < bytes.length) {
      if (blockEnd(at) - at < HEADER_BYTES) {
        at = blockEnd(at);
        continue;
      }
      Optional<Chunk> found = chunk(at);
      if (found.isEmpty() || found.get().begins() == open) {
        boolean torn = end == End.TORN && !beginsFrom(at);
        refuseIf(!torn, at);
        return records;
      }
      Chunk chunk = found.get();
      int wanted = Math.min(chunk.length(), bytesMax - record.size());
      record.write(bytes, chunk.at() + HEADER_BYTES, wanted);
      open = !chunk.ends();
      if (!open) {
        records.add(record.toByteArray());
        record.reset();
      }
      at = chunk.end();
    }
    refuseIf(open && end == End.WHOLE, at);
    return records;
  }

  /** Whether the file ends with a complete record, and has no damage. */
  public boolean isWhole() {
    try {
      var _ = records(End.WHOLE, 0);
      return true;
    } catch (IllegalStateException e) {
      return false;
    }
  }

  /**
   * Looks for chunks with a type that the format doesn't have, up to the first invalid checksum.
   *
   * @throws IllegalStateException with file and offset
   */
  public void refuseUnknownTypes() {
    int at = 0;
    while (at < bytes.length) {
      if (Math.min(blockEnd(at), bytes.length) - at < HEADER_BYTES) {
        at = blockEnd(at);
        continue;
      }
      int type = Byte.toUnsignedInt(bytes[at + TYPE_AT]);
      refuseIf(type > LAST, at);
      Optional<Chunk> chunk = chunk(at);
      if (chunk.isEmpty() && type != NOTHING) {
        return;
      }
      at = chunk.map(Chunk::end).orElse(blockEnd(at));
    }
  }

  private void refuseIf(boolean damaged, int at) {
    if (damaged) {
      throw new IllegalStateException(
          "%s at offset %d: no valid record".formatted(path.getFileName(), at));
    }
  }

  /**
   * Whether a valid record begins at or after the damage, which is then not a torn end. In the
   * damaged block a record may begin at any byte.
   */
  private boolean beginsFrom(int damage) {
    for (int at = damage; at < Math.min(blockEnd(damage), bytes.length); at++) {
      if (chunk(at).filter(Chunk::begins).isPresent()) {
        return true;
      }
    }
    for (int block = blockEnd(damage); block < bytes.length; block += BLOCK_BYTES) {
      if (beginsInBlock(block)) {
        return true;
      }
    }
    return false;
  }

  private boolean beginsInBlock(int block) {
    Optional<Chunk> chunk = chunk(block);
    while (chunk.isPresent() && !chunk.get().begins()) {
      int next = chunk.get().end();
      chunk = next < blockEnd(block) ? chunk(next) : Optional.empty();
    }
    return chunk.isPresent();
  }

  private Optional<Chunk> chunk(int at) {
    int room = Math.min(blockEnd(at), bytes.length) - at - HEADER_BYTES;
    if (room < 0) {
      return Optional.empty();
    }
    int length = Short.toUnsignedInt(numbers.getShort(at + LENGTH_AT));
    int type = bytes[at + TYPE_AT];
    boolean valid =
        type >= FULL
            && type <= LAST
            && length <= room
            && numbers.getInt(at) == checksum(at + TYPE_AT, 1 + length);
    return valid ? Optional.of(new Chunk(at, type, length)) : Optional.empty();
  }

  /**
   * The checksum of type and content. The format masks it, because a CRC over data that contains
   * CRCs is weak.
   */
  private int checksum(int from, int length) {
    var crc = new CRC32C();
    crc.update(bytes, from, length);
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }

  private static int blockEnd(int at) {
    return (at / BLOCK_BYTES + 1) * BLOCK_BYTES;
  }
}
