package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.peer.PeerRequestKind;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.format.AttemptCodec;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.shard.replica.WriteHold.Purpose;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Requests between nodes that concern a cut; each gets a {@link CutReply}. As bytes, little-endian:
 * u8 kind, then u64 for each number.
 */
public sealed interface CutRequest {
  /** Asks whether a node leads a shard, as a round proves. It wakes a quiescent group. */
  record FindLeader(long shard, Purpose purpose) implements CutRequest {}

  /**
   * Asks a leader to hold its writes and to take a view.
   *
   * @param atMillis the moment of the cut by the coordinator's wall clock
   */
  record Hold(long cut, long shard, long atMillis, Purpose purpose) implements CutRequest {}

  /** Asks a leader to end its hold, and to prove that it was never broken. */
  record Confirm(long cut, long shard, long term) implements CutRequest {}

  /** Asks the view of a home how it has decided some attempts. */
  record GetDecisions(long cut, long shard, List<AttemptId> attempts) implements CutRequest {}

  /** Tells a view which of its locks are committed in the cut. */
  record SetCommits(long cut, long shard, CutReply.Decisions commits) implements CutRequest {}

  /**
   * Asks for a page of a view.
   *
   * @param sumOnly whether the reply leaves the rows out
   */
  record ReadPage(long cut, long shard, int page, int bytesMax, boolean sumOnly, PageQuery query)
      implements CutRequest {}

  /** Asks for the rows of a range in a view. */
  record Scan(long cut, long shard, ScanRequest request) implements CutRequest {}

  /** Asks a leader for a page of the locks whose homes are in some ranges. It needs no cut. */
  record ReadLocks(long shard, String cursor, List<HashRange> homes) implements CutRequest {
    public ReadLocks {
      if (!cursor.matches(LockPage.CURSOR_FORM)) {
        throw new IllegalArgumentException("no cursor of locks");
      }
    }
  }

  /** Concerns the survivors of fenced shards. It needs no cut. */
  record ForRecovery(RecoveryRequest request) implements CutRequest {}

  /** Begins the lease of a cut's views anew. */
  record Renew(long cut) implements CutRequest {}

  /** Ends the holds of a cut, and closes its views. */
  record Release(long cut) implements CutRequest {}

  default PeerRequestKind kind() {
    return switch (this) {
      case FindLeader find ->
          find.purpose() == Purpose.SNAPSHOT
              ? PeerRequestKind.SNAPSHOT_LEADER
              : PeerRequestKind.CUT_LEADER;
      case Hold hold ->
          switch (hold.purpose()) {
            case BACKUP -> PeerRequestKind.CUT_HOLD;
            case INCREMENT -> PeerRequestKind.INCREMENT_HOLD;
            case SNAPSHOT -> PeerRequestKind.SNAPSHOT_HOLD;
            case STANDBY -> PeerRequestKind.STANDBY_HOLD;
          };
      case Confirm _ -> PeerRequestKind.CUT_CONFIRM;
      case GetDecisions _ -> PeerRequestKind.CUT_DECISIONS;
      case SetCommits _ -> PeerRequestKind.CUT_COMMITS;
      case ReadPage page when page.query().content() != PageQuery.Content.KEYS ->
          PeerRequestKind.STANDBY_PAGE;
      case ReadPage page ->
          page.query().after().isEmpty()
              ? PeerRequestKind.CUT_PAGE
              : PeerRequestKind.INCREMENT_PAGE;
      case Scan _ -> PeerRequestKind.SNAPSHOT_SCAN;
      case ReadLocks _ -> PeerRequestKind.UNDECIDED_LOCKS;
      case ForRecovery _ -> PeerRequestKind.RECOVERY;
      case Renew _ -> PeerRequestKind.CUT_RENEW;
      case Release _ -> PeerRequestKind.CUT_RELEASE;
    };
  }

  default byte[] encode() {
    var out = new WireBuffer().u8(kind().code());
    return (switch (this) {
          case FindLeader(long shard, _) -> out.u64(shard);
          case Hold(long cut, long shard, long atMillis, _) ->
              out.u64(cut).u64(shard).u64(atMillis);
          case Confirm(long cut, long shard, long term) -> out.u64(cut).u64(shard).u64(term);
          case GetDecisions(long cut, long shard, List<AttemptId> attempts) ->
              AttemptCodec.attempts(attempts, out.u64(cut).u64(shard));
          case SetCommits(long cut, long shard, CutReply.Decisions commits) ->
              commits.write(out.u64(cut).u64(shard));
          case ReadPage(
                  long cut,
                  long shard,
                  int page,
                  int bytesMax,
                  boolean sumOnly,
                  PageQuery query) -> {
            out.u64(cut).u64(shard).u64(page).u64(bytesMax).u64(sumOnly ? 1 : 0);
            if (kind() == PeerRequestKind.STANDBY_PAGE) {
              out.u8(query.content().ordinal());
            }
            yield kind() == PeerRequestKind.CUT_PAGE ? out : out.positions(query.after());
          }
          case Scan(long cut, long shard, ScanRequest request) ->
              request.encode(out.u64(cut).u64(shard), true);
          case ReadLocks(long shard, String cursor, List<HashRange> homes) -> {
            out.u64(shard).text(cursor).u32(homes.size());
            homes.forEach(out::hashes);
            yield out;
          }
          case ForRecovery(RecoveryRequest request) -> request.write(out);
          case Renew(long cut) -> out.u64(cut);
          case Release(long cut) -> out.u64(cut);
        })
        .done();
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no such request. */
  static CutRequest decode(byte[] payload) {
    ByteBuffer in = WireBuffer.in(payload);
    try {
      PeerRequestKind kind = PeerRequestKind.of(in.get());
      return switch (kind) {
        case CUT_LEADER -> new FindLeader(in.getLong(), Purpose.BACKUP);
        case SNAPSHOT_LEADER -> new FindLeader(in.getLong(), Purpose.SNAPSHOT);
        case CUT_HOLD -> new Hold(in.getLong(), in.getLong(), in.getLong(), Purpose.BACKUP);
        case INCREMENT_HOLD ->
            new Hold(in.getLong(), in.getLong(), in.getLong(), Purpose.INCREMENT);
        case SNAPSHOT_HOLD -> new Hold(in.getLong(), in.getLong(), in.getLong(), Purpose.SNAPSHOT);
        case STANDBY_HOLD -> new Hold(in.getLong(), in.getLong(), in.getLong(), Purpose.STANDBY);
        case CUT_CONFIRM -> new Confirm(in.getLong(), in.getLong(), in.getLong());
        case CUT_DECISIONS ->
            new GetDecisions(in.getLong(), in.getLong(), AttemptCodec.attempts(in));
        case CUT_COMMITS -> new SetCommits(in.getLong(), in.getLong(), CutReply.Decisions.read(in));
        case CUT_PAGE, INCREMENT_PAGE, STANDBY_PAGE ->
            new ReadPage(
                in.getLong(),
                in.getLong(),
                (int) in.getLong(),
                Math.clamp(in.getLong(), 1, RowPage.BYTES_MAX),
                in.getLong() != 0,
                query(kind, in));
        case SNAPSHOT_SCAN -> new Scan(in.getLong(), in.getLong(), ScanRequest.decode(in, true));
        case UNDECIDED_LOCKS ->
            new ReadLocks(
                in.getLong(),
                WireBuffer.text(in),
                WireBuffer.list(in, each -> WireBuffer.hashes(each)));
        case RECOVERY -> new ForRecovery(RecoveryRequest.read(in));
        case CUT_RENEW -> new Renew(in.getLong());
        case CUT_RELEASE -> new Release(in.getLong());
        default -> throw new IllegalArgumentException(kind + " is no cut request");
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a cut request of " + payload.length + " bytes", e);
    }
  }

  private static PageQuery query(PeerRequestKind kind, ByteBuffer in) {
    int content = kind == PeerRequestKind.STANDBY_PAGE ? Byte.toUnsignedInt(in.get()) : 0;
    if (content >= PageQuery.Content.values().length) {
      throw new IllegalArgumentException("content " + content + ": from a newer version");
    }
    return new PageQuery(
        PageQuery.Content.values()[content],
        kind == PeerRequestKind.CUT_PAGE ? List.of() : WireBuffer.positions(in));
  }
}
