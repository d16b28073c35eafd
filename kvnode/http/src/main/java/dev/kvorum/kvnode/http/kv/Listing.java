package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.shard.machine.query.Projection;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * What a request does with the keys of its range. A cursor carries this, so that it continues only
 * the same kind of request.
 *
 * @param delimiterChecksum stands for the delimiter, which would make the cursor long
 * @param prefixBytes the length of the prefix after which folders begin; 0 without a delimiter
 */
public record Listing(Kind kind, int delimiterChecksum, int prefixBytes) {

  static final int BYTES = 1 + Integer.BYTES + Short.BYTES;

  static final Listing DELETION = new Listing(Kind.DELETION, 0, 0);

  /** The ordinal is in the cursor. */
  public enum Kind {
    VALUES("a scan with values"),
    SIZES("a scan with values=false"),
    COUNT("a count"),
    FOLDERS_AND_VALUES("a scan with a delimiter and values"),
    FOLDERS_AND_SIZES("a scan with a delimiter and values=false"),
    SNAPSHOT("a snapshot"),
    DELETION("a deletion");

    private final String text;

    Kind(String text) {
      this.text = text;
    }
  }

  static Listing of(ScanParameters scan) {
    Projection projection = scan.projection();
    var checksum = new CRC32C();
    checksum.update(projection.delimiter());
    return new Listing(
        kindOf(scan),
        (int) checksum.getValue(),
        projection.hasFolders() ? projection.prefixBytes() : 0);
  }

  private static Kind kindOf(ScanParameters scan) {
    if (scan.isSnapshot()) {
      return Kind.SNAPSHOT;
    }
    if (scan.isCount()) {
      return Kind.COUNT;
    }
    boolean hasFolders = scan.projection().hasFolders();
    return switch (scan.projection().content()) {
      case VALUES -> hasFolders ? Kind.FOLDERS_AND_VALUES : Kind.VALUES;
      case SIZES -> hasFolders ? Kind.FOLDERS_AND_SIZES : Kind.SIZES;
    };
  }

  /** Says why a cursor of this listing doesn't continue another one, and what to do. */
  String mismatchWith(Listing asked) {
    if (kind == Kind.SNAPSHOT) {
      return "The cursor ends a snapshot that is incomplete, and the rest would be of another"
          + " moment. Ask for a smaller range, or use 'kv export --snapshot'.";
    }
    String difference =
        kind == asked.kind
            ? "a scan with another delimiter or prefix"
            : kind.text + ", but this request is " + asked.kind.text;
    return "The cursor continues "
        + difference
        + ". Repeat the first request with the cursor added, or start without one.";
  }

  void encode(ByteBuffer out) {
    out.put((byte) kind.ordinal()).putInt(delimiterChecksum).putShort((short) prefixBytes);
  }

  /** Throws {@link IndexOutOfBoundsException} for a kind that this version doesn't know. */
  static Listing decode(ByteBuffer in) {
    return new Listing(Kind.values()[in.get()], in.getInt(), Short.toUnsignedInt(in.getShort()));
  }
}
