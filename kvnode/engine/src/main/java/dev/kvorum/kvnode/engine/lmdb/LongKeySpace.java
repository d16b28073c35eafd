package dev.kvorum.kvnode.engine.lmdb;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A part of an environment's keys. Splitting keys into such parts makes keys of any length fit into
 * LMDB's limit of 511 bytes.
 *
 * <p>All keys begin in the root space. A record's key is the prefix of its space followed by the
 * key, if both fit into 510 bytes. A longer key is cut: its first part fills the record's key to
 * 511 bytes, and this record is a <em>branch</em> whose value is the number of another space. That
 * space stores the rest of the key by the same rule. All keys with the same first part share the
 * branch. This keeps byte order: records within a space are in byte order, and a branch is at the
 * position of all keys behind it, because they begin with its bytes and no other keys do.
 *
 * <p>A record with a key of 511 bytes is a branch, and every other one holds a pair, so records
 * need no type. Prefixes: 00 for the table's position, 01 for the root space, 02 and a number for
 * the others.
 *
 * @param prefix of the record keys of this space
 * @param before the first part of all keys of this space, which the branches on the way to it hold
 */
record LongKeySpace(byte[] prefix, byte[] before) {

  static final int KEY_BYTES_MAX = 511;

  /** The record key of the table's position. */
  static final byte[] POSITION = {0};

  static final LongKeySpace ROOT = new LongKeySpace(new byte[] {1}, new byte[0]);

  private static final byte BRANCH = 2;

  /** The space that a branch leads to. */
  static LongKeySpace of(long number, byte[] before) {
    return new LongKeySpace(
        ByteBuffer.allocate(1 + Long.BYTES).put(BRANCH).putLong(number).array(), before);
  }

  /** The record key of the pair, or of the branch that leads to it: see {@link #isBranch}. */
  byte[] record(byte[] key) {
    int rest = key.length - before.length;
    byte[] record = Arrays.copyOf(prefix, Math.min(prefix.length + rest, KEY_BYTES_MAX));
    System.arraycopy(key, before.length, record, prefix.length, record.length - prefix.length);
    return record;
  }

  static boolean isBranch(byte[] record) {
    return record.length == KEY_BYTES_MAX;
  }

  boolean holds(byte[] record) {
    return record.length >= prefix.length
        && Arrays.equals(record, 0, prefix.length, prefix, 0, prefix.length);
  }

  /** The key of a pair's record, or the first part of the keys behind a branch. */
  byte[] key(byte[] record) {
    int rest = record.length - prefix.length;
    byte[] key = Arrays.copyOf(before, before.length + rest);
    System.arraycopy(record, prefix.length, key, before.length, rest);
    return key;
  }

  /** The space behind a branch of this one. */
  LongKeySpace behind(byte[] branch, long number) {
    return of(number, key(branch));
  }

  /** A record key above all of this space and below those of all later spaces. */
  byte[] end() {
    byte[] end = prefix.clone();
    int last = end.length - 1;
    while (++end[last] == 0) {
      last--;
    }
    return end;
  }
}
