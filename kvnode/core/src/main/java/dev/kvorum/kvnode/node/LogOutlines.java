package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.backup.LogOutline;
import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.LogPosition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Describes the logs of a salvaged disk as they were before any replica ran. */
final class LogOutlines {

  /** Keeps a manifest small after many elections. Logs differ in their last terms, if at all. */
  private static final int TERMS_MAX = 16;

  /** The first command of a term follows a few small entries of Raft itself. */
  private static final int SEARCHED_BYTES = 4 << 10;

  private record Log(RecoveredReplica recovered, List<LogOutline.Digest> digests) {}

  private final Map<Long, Log> byReplica = new HashMap<>();
  private final List<Long> forkedShards;
  private final boolean isDamaged;

  /**
   * @param isDamaged whether the log has lost an end. Engines may then be ahead of it, and the
   *     terms of their last entries are unknown
   */
  LogOutlines(Wal wal, List<Long> forkedShards, boolean isDamaged) {
    this.forkedShards = forkedShards;
    this.isDamaged = isDamaged;
    for (RecoveredReplica log : wal.recovered()) {
      List<LogOutline.Digest> digests =
          last(log.terms()).stream()
              .flatMap(first -> firstCommand(wal, log.replica(), first).stream())
              .toList();
      byReplica.put(log.replica(), new Log(log, digests));
    }
  }

  /**
   * @param end the last entry that the replica has applied
   */
  LogOutline of(long replica, LogPosition end, long committedIndex) {
    Log log = byReplica.get(replica);
    if (log == null) {
      return LogOutline.endingAt(end);
    }
    RecoveredReplica recovered = log.recovered();
    List<LogPosition> terms =
        Stream.concat(Stream.of(recovered.base().position()), recovered.terms().stream()).toList();
    return new LogOutline(
        last(terms),
        end,
        new LogPosition(committedIndex, isDamaged ? 0 : recovered.termAt(committedIndex)),
        log.digests(),
        forkedShards.contains(recovered.base().shard()));
  }

  private static List<LogPosition> last(List<LogPosition> terms) {
    return terms.subList(Math.max(0, terms.size() - TERMS_MAX), terms.size());
  }

  /** A command has its leader's time stamp, so it differs between two histories. */
  private static Optional<LogOutline.Digest> firstCommand(Wal wal, long replica, LogPosition term) {
    return wal.read(replica, term.index(), SEARCHED_BYTES).stream()
        .filter(entry -> entry.term() == term.term() && entry.kind() == EntryKind.COMMAND)
        .findFirst()
        .map(LogOutlines::digestOf);
  }

  private static LogOutline.Digest digestOf(Entry entry) {
    var crc = new CRC32C();
    crc.update(entry.data());
    return new LogOutline.Digest(entry.position(), crc.getValue());
  }
}
