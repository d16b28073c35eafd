package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * What a salvage records about a Raft keyspace besides its rows, so that a restore can join several
 * disks. Manifests have it as JSON with these names.
 *
 * @param copies one for each shard of the keyspace in the manifest, in the same order
 * @param prepared the writes of transactions that have not ended in these copies
 * @param decisions for each decided attempt the locks that it commits; none after an abort
 */
public record SalvageEvidence(
    List<ShardCopy> copies, List<PreparedWrite> prepared, Map<String, List<String>> decisions) {

  public static final SalvageEvidence NONE = new SalvageEvidence(List.of(), List.of(), Map.of());

  /**
   * @param homeHash its shard decides the attempt
   * @param encodedRow the key after a commit, in base64
   */
  public record PreparedWrite(String attempt, String lock, int homeHash, String encodedRow) {

    public static PreparedWrite of(AttemptId attempt, int hash, long ticket, BackupRow row) {
      byte[] encoded = BackupRow.encode(List.of(row), new WireBuffer()).done();
      return new PreparedWrite(
          nameOf(attempt),
          nameOfLock(hash, ticket),
          attempt.homeHash(),
          Base64.getEncoder().encodeToString(encoded));
    }

    public BackupRow row() {
      return BackupRow.decode(WireBuffer.in(Base64.getDecoder().decode(encodedRow))).getFirst();
    }
  }

  public static String nameOf(AttemptId attempt) {
    return "%x-%x-%x".formatted(attempt.node(), attempt.run(), attempt.number());
  }

  public static List<String> locksOf(Tickets tickets) {
    return IntStream.range(0, tickets.size())
        .mapToObj(i -> nameOfLock(tickets.hash(i), tickets.ticket(i)))
        .toList();
  }

  private static String nameOfLock(int hash, long ticket) {
    return "%08x-%x".formatted(hash, ticket);
  }

  /** Whether this disk has a commit for exactly the lock of a write (safety rule T2). */
  public boolean commits(PreparedWrite write) {
    return decisions.getOrDefault(write.attempt(), List.of()).contains(write.lock());
  }
}
