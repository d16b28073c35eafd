package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of a {@link KeyJournal} that the engine stores, in the same batches as the keys. As
 * bytes, little-endian: u8 format, the beginning, u32 count and the entries, u32 count and for each
 * other replica its u64 id and position.
 *
 * @param entries from the beginning to the journal's end; only an orderly stop stores any
 * @param followed as in {@link JournalState}
 */
record StoredJournal(
    JournalPosition begin, List<JournalEntry> entries, Map<Long, JournalPosition> followed) {

  private static final byte FORMAT = 1;

  byte[] encode() {
    WireBuffer out = begin.encode(new WireBuffer().u8(FORMAT)).u32(entries.size());
    entries.forEach(entry -> entry.encode(out));
    return encodeFollowed(followed, out).done();
  }

  static StoredJournal decode(byte[] bytes) {
    return WireBuffer.read(
        bytes,
        "a journal",
        FORMAT,
        in ->
            new StoredJournal(
                JournalPosition.decode(in),
                WireBuffer.list(in, JournalEntry::decode),
                decodeFollowed(in)));
  }

  static WireBuffer encodeFollowed(Map<Long, JournalPosition> followed, WireBuffer out) {
    out.u32(followed.size());
    followed.forEach((replica, position) -> position.encode(out.u64(replica)));
    return out;
  }

  static Map<Long, JournalPosition> decodeFollowed(ByteBuffer in) {
    Map<Long, JournalPosition> followed = new TreeMap<>();
    for (int left = WireBuffer.count(in); left > 0; left--) {
      followed.put(in.getLong(), JournalPosition.decode(in));
    }
    return followed;
  }
}
