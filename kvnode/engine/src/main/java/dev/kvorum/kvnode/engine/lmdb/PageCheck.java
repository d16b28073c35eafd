package dev.kvorum.kvnode.engine.lmdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.List;

/**
 * Walks the trees of an LMDB file with plain reads. LMDB trusts its map, so a missing page or a
 * wrong offset would end the process. The layout is that of LMDB 0.9 on 64 bits; it has no
 * checksums for keys and values.
 */
final class PageCheck {

  private static final int MAGIC = 0xBEEFC0DE;
  private static final int PAGE_BYTES_MIN = 4 << 10;
  private static final int PAGE_BYTES_MAX = 64 << 10;
  private static final int DEPTH_MAX = 32;

  // The header of a page begins with its number.
  private static final int KIND_AT = 10;
  private static final int LOWER_AT = 12;
  private static final int UPPER_AT = 14;
  private static final int HEADER_BYTES = 16;
  private static final int KIND_BITS = 0x6f;
  private static final int BRANCH = 1;
  private static final int LEAF = 2;
  private static final int OVERFLOW = 4;

  // The two meta pages, and each of their trees.
  private static final int PAGE_BYTES_AT = 40;
  private static final List<Integer> TREES_AT = List.of(40, 88);
  private static final int LAST_PAGE_AT = 136;
  private static final int TRANSACTION_AT = 144;
  private static final int DEPTH_AT = 6;
  private static final int ROOT_AT = 40;
  private static final long NO_PAGE = -1;

  // A node begins with the size of its value, or the 48 bits of its child's number.
  private static final long CHILD_BITS = (1L << 48) - 1;
  private static final int NODE_FLAGS_AT = 4;
  private static final int KEY_BYTES_AT = 6;
  private static final int NODE_BYTES = 8;
  private static final int IN_OVERFLOW = 1;

  private final FileChannel file;
  private final int pageBytes;
  private final long pages;
  private final ByteBuffer meta;

  /**
   * @throws IllegalStateException for damage, as {@link #walk} does
   */
  PageCheck(FileChannel file) throws IOException {
    this.file = file;
    ByteBuffer first = read(file, 0, PAGE_BYTES_MIN);
    pageBytes = first.getInt(PAGE_BYTES_AT);
    require(first.getInt(HEADER_BYTES) == MAGIC && Integer.bitCount(pageBytes) == 1, 0);
    require(pageBytes >= PAGE_BYTES_MIN && pageBytes <= PAGE_BYTES_MAX, 0);
    ByteBuffer second = read(file, pageBytes, PAGE_BYTES_MIN);
    require(second.getInt(HEADER_BYTES) == MAGIC && second.getInt(PAGE_BYTES_AT) == pageBytes, 1);
    meta = first.getLong(TRANSACTION_AT) < second.getLong(TRANSACTION_AT) ? second : first;
    pages = Math.min(file.size() / pageBytes, meta.getLong(LAST_PAGE_AT) + 1);
  }

  /** No proof of damage: LMDB doesn't write last pages that their transaction has freed again. */
  boolean isShort() {
    return pages <= meta.getLong(LAST_PAGE_AT);
  }

  void walk() throws IOException {
    for (int tree : TREES_AT) {
      long root = meta.getLong(tree + ROOT_AT);
      int depth = meta.getChar(tree + DEPTH_AT);
      if (root != NO_PAGE) {
        require(depth > 0 && depth <= DEPTH_MAX, root);
        walk(root, depth);
      }
    }
  }

  private void walk(long number, int depth) throws IOException {
    ByteBuffer page = page(number, depth > 1 ? BRANCH : LEAF, pageBytes);
    int lower = page.getChar(LOWER_AT);
    int upper = page.getChar(UPPER_AT);
    require(
        lower > HEADER_BYTES
            && lower % Character.BYTES == 0
            && lower <= upper
            && upper <= pageBytes,
        number);
    for (int slot = HEADER_BYTES; slot < lower; slot += Character.BYTES) {
      int node = page.getChar(slot);
      require(node >= upper && node + NODE_BYTES <= pageBytes, number);
      int keyEnd = node + NODE_BYTES + page.getChar(node + KEY_BYTES_AT);
      require(keyEnd <= pageBytes, number);
      if (depth > 1) {
        walk(page.getLong(node) & CHILD_BITS, depth - 1);
      } else {
        checkValue(page, node, keyEnd);
      }
    }
  }

  private void checkValue(ByteBuffer leaf, int node, int at) throws IOException {
    long bytes = Integer.toUnsignedLong(leaf.getInt(node));
    int flags = leaf.getChar(node + NODE_FLAGS_AT);
    require(
        flags <= IN_OVERFLOW && at + (flags == IN_OVERFLOW ? Long.BYTES : bytes) <= pageBytes,
        leaf.getLong(0));
    if (flags == IN_OVERFLOW) {
      long first = leaf.getLong(at);
      long count = page(first, OVERFLOW, HEADER_BYTES).getInt(LOWER_AT);
      require(first + count <= pages && HEADER_BYTES + bytes <= count * pageBytes, first);
    }
  }

  private ByteBuffer page(long number, int kind, int bytes) throws IOException {
    require(number >= 0 && number < pages, number);
    ByteBuffer page = read(file, number * pageBytes, bytes);
    require(page.getLong(0) == number && (page.getChar(KIND_AT) & KIND_BITS) == kind, number);
    return page;
  }

  /** With zeros for what lies beyond the file's end. */
  private static ByteBuffer read(FileChannel file, long offset, int bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    while (buffer.hasRemaining() && file.read(buffer, offset + buffer.position()) >= 0) {}
    return buffer;
  }

  private static void require(boolean holds, long page) {
    if (!holds) {
      throw new IllegalStateException("page " + page + " is missing or damaged");
    }
  }
}
