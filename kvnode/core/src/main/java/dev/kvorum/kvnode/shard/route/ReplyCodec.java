package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.entry.StepCodec;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.ShardScan.Rest;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Encodes answers to forwarded requests: u8 version, u8 kind, then the fields of that kind. */
public final class ReplyCodec {

  private static final byte VERSION = 1;
  private static final int COMMITTED = 18;
  private static final int NOT_COMMITTED = 19;
  private static final int NOT_DONE = 21;
  private static final int GROUP_WRITTEN = 23;
  private static final int PREPARED = 35;
  private static final int DECIDED = 36;
  private static final int BUSY_AT_LIMIT = 41;
  private static final int KEYS_DELETED = 42;
  private static final int NOT_LEADER = 64;
  private static final int ROWS = 65;
  private static final int SAFE = 66;
  private static final int UNSAFE = 67;
  private static final int MOVED = 68;
  private static final int ROWS_WITH_TTL = 69;
  private static final int CHANGES = 70;
  private static final int HISTORY_GONE = 72;
  private static final int HISTORY_OFF = 73;
  private static final int ROWS_WITH_SIZES = 74;
  private static final int READS = 76;
  private static final int ROWS_OF_SHARDS = 77;
  private static final int UNAVAILABLE = 78;
  private static final byte FOUND_WITH_DEADLINE = 79;

  private ReplyCodec() {}

  static byte[] encode(WriteResult end) {
    return switch (end) {
      case WriteResult.Ended(Outcome.OfWrite outcome) -> encode(outcome);
      case WriteResult.NotLeader(OptionalLong leaderNode) ->
          begin(NOT_LEADER).optional(leaderNode).done();
      case WriteResult.KeyNotInShard _ -> begin(MOVED).done();
    };
  }

  static byte[] encode(ShardRead read) {
    return switch (read) {
      case ShardRead.Answered(Outcome.Found found) when found.deadlineMillis().isPresent() ->
          begin(FOUND_WITH_DEADLINE)
              .bytes(found.value())
              .u64(found.version())
              .u64(found.ttlMillis().orElseThrow())
              .u64(found.deadlineMillis().getAsLong())
              .optional(found.staleness())
              .done();
      case ShardRead.Answered(Outcome.OfRead outcome) -> encode(outcome);
      case ShardRead.KeyNotInShard _ -> begin(MOVED).done();
    };
  }

  /** A group of reads is refused as a whole, by a single outcome. */
  static byte[] encode(List<Outcome.OfRead> reads) {
    return reads.size() == 1
            && reads.getFirst() instanceof Outcome.Busy busy
            && busy.limit() != Limit.UNKNOWN
        ? encode(busy)
        : put(reads, begin(READS)).done();
  }

  /** Only the refusal of a whole request names its limit. */
  static byte[] encode(Outcome outcome) {
    return outcome instanceof Outcome.Busy(Limit limit) && limit != Limit.UNKNOWN
        ? begin(BUSY_AT_LIMIT).u8(limit.number()).done()
        : put(outcome, new WireBuffer().u8(VERSION)).done();
  }

  private static WireBuffer put(Outcome outcome, WireBuffer out) {
    return switch (outcome) {
      case Outcome.Created created -> out.u8(1).u64(created.version());
      case Outcome.Replaced replaced -> out.u8(2).u64(replaced.version());
      case Outcome.Deleted deleted -> out.u8(3).u64(deleted.version());
      case Outcome.NothingToDelete _ -> out.u8(4);
      case Outcome.PreconditionFailed failed -> out.u8(5).optional(failed.current());
      case Outcome.IdempotencyKeyReused _ -> out.u8(6);
      case Outcome.Unknown _ -> out.u8(7);
      case Outcome.Found found when found.ttlMillis().isPresent() ->
          out.u8(17)
              .bytes(found.value())
              .u64(found.version())
              .optional(found.ttlMillis())
              .optional(found.staleness());
      case Outcome.Found found ->
          out.u8(8).bytes(found.value()).u64(found.version()).optional(found.staleness());
      case Outcome.Missing missing -> out.u8(9).optional(missing.staleness());
      case Outcome.Busy _ -> out.u8(10);
      case Outcome.NoLeader _ -> out.u8(11);
      case Outcome.NoSuchKeyspace _ -> out.u8(12);
      case Outcome.DiskFull _ -> out.u8(13);
      case Outcome.IdempotencyTableFull _ -> out.u8(14);
      case Outcome.NotAMember _ -> out.u8(15);
      case Outcome.FeatureNotEnabled _ -> out.u8(16);
      case Outcome.Committed(List<Outcome> operations) -> put(operations, out.u8(COMMITTED));
      case Outcome.NotCommitted(List<Outcome> operations) -> put(operations, out.u8(NOT_COMMITTED));
      case Outcome.GroupWritten(List<Outcome> writes) -> put(writes, out.u8(GROUP_WRITTEN));
      case Outcome.ConditionHeld(OptionalLong current) -> out.u8(20).optional(current);
      case Outcome.NotDone _ -> out.u8(NOT_DONE);
      case Outcome.ValuesTooLarge _ -> out.u8(22);
      case Outcome.KeyspaceNotReady _ -> out.u8(24);
      case Outcome.QuotaExceeded _ -> out.u8(25);
      case Outcome.MemoryFull _ -> out.u8(26);
      case Outcome.ReadOnly _ -> out.u8(43);
      case Outcome.Added(long version, long value, boolean created, OptionalLong ttl)
          when ttl.isPresent() ->
          out.u8(32).u64(version).u64(value).u8(created ? 1 : 0).optional(ttl);
      case Outcome.Added added ->
          out.u8(27).u64(added.version()).u64(added.value()).u8(added.created() ? 1 : 0);
      case Outcome.NotANumber _ -> out.u8(28);
      case Outcome.OutOfRange(long current, OptionalLong ttl) when ttl.isPresent() ->
          out.u8(33).u64(current).optional(ttl);
      case Outcome.OutOfRange(long current, _) -> out.u8(29).u64(current);
      case Outcome.Superseded _ -> out.u8(30);
      case Outcome.TooManyWrites _ -> out.u8(31);
      case Outcome.Locked _ -> out.u8(34);
      case Outcome.Prepared(long ticket, List<Outcome> operations) ->
          put(operations, out.u8(PREPARED).u64(ticket));
      case Outcome.Decided(Optional<Outcome.OfTransaction> judged, Tickets tickets) ->
          StepCodec.tickets(
              tickets, put(judged.isPresent() ? judged.get() : Outcome.NOT_DONE, out.u8(DECIDED)));
      case Outcome.Forgotten(long fence) -> out.u8(37).u64(fence);
      case Outcome.Finished(HashRange owned) -> out.u8(38).hashes(owned);
      case Outcome.PartlyOwned(HashRange owned) -> out.u8(39).hashes(owned);
      case Outcome.MayDeadlock _ -> out.u8(40);
      case Outcome.KeysDeleted(int keys, long upToVersion, Optional<HashedKey> next) ->
          out.u8(KEYS_DELETED)
              .u32(keys)
              .u64(upToVersion)
              .bytes(next.map(HashedKey::bytes).orElse(new byte[0]));
      case Outcome.NeedsRaft _, Outcome.NoQuorum _ ->
          throw new IllegalArgumentException("no replica with a leader answers " + outcome);
    };
  }

  private static WireBuffer put(List<? extends Outcome> operations, WireBuffer out) {
    out.u32(operations.size());
    operations.forEach(operation -> put(operation, out));
    return out;
  }

  public static byte[] encode(ShardScan scan) {
    return switch (scan) {
      case ShardScan.Refused(Outcome.Refusal why) -> encode(why);
      case ShardScan.KeyNotInShard _ -> begin(MOVED).done();
      case ShardScan.Deleted _ ->
          throw new IllegalArgumentException("a shard with a leader keeps no deleted keys");
      case ShardScan.Unavailable(List<Long> shards) -> {
        WireBuffer out = begin(UNAVAILABLE).u32(shards.size());
        shards.forEach(out::u64);
        yield out.done();
      }
      case ShardScan.Rows(List<HashRange> covered, List<ScanResult.Row> rows, Rest rest) -> {
        int kind = covered.size() > 1 ? ROWS_OF_SHARDS : kindOf(rows);
        WireBuffer out = begin(kind);
        if (kind == ROWS_OF_SHARDS) {
          out.u32(covered.size());
        }
        covered.forEach(out::hashes);
        out.u8(rest == Rest.MORE ? 1 : 0).u32(rows.size());
        for (ScanResult.Row row : rows) {
          out.bytes(row.key()).bytes(row.value()).u64(row.version());
          if (kind != ROWS) {
            out.optional(row.ttlMillis());
          }
          if (hasSizes(kind)) {
            out.u32(row.valueBytes());
          }
        }
        yield out.done();
      }
    };
  }

  private static boolean hasSizes(int kind) {
    return kind == ROWS_WITH_SIZES || kind == ROWS_OF_SHARDS;
  }

  /** The shortest kind that holds the rows. */
  private static int kindOf(List<ScanResult.Row> rows) {
    if (rows.stream().anyMatch(row -> row.valueBytes() != row.value().length)) {
      return ROWS_WITH_SIZES;
    }
    return rows.stream().anyMatch(row -> row.ttlMillis().isPresent()) ? ROWS_WITH_TTL : ROWS;
  }

  static byte[] encode(ShardChanges changes) {
    return switch (changes) {
      case ShardChanges.KeyNotInShard _ -> begin(MOVED).done();
      case ShardChanges.Answered(ChangesResult result) ->
          switch (result) {
            case ChangesResult.Refused(Outcome.Refusal why) -> encode(why);
            case ChangesResult.Gone _ -> begin(HISTORY_GONE).done();
            case ChangesResult.HistoryOff _ -> begin(HISTORY_OFF).done();
            case ChangesResult.Page page -> encode(page);
          };
    };
  }

  private static byte[] encode(ChangesResult.Page page) {
    WireBuffer out = begin(CHANGES).hashes(page.covered()).u64(page.version());
    out.u8(page.rest() == Rest.MORE ? 1 : 0).u32(page.changes().size());
    for (KeyChange change : page.changes()) {
      OptionalLong reserved =
          change.etag() == change.version() ? OptionalLong.empty() : OptionalLong.of(change.etag());
      out.u8(KeyChange.codeOf(change.type(), reserved));
      out.bytes(change.key()).bytes(change.value()).u64(change.version());
      reserved.ifPresent(out::u64);
    }
    return out.done();
  }

  static byte[] encode(NodeControl.SafeToStop safe) {
    return safe.safe()
        ? begin(SAFE).done()
        : begin(UNSAFE).text(String.join("; ", safe.reasons())).done();
  }

  /**
   * This and the other decoders throw {@link IllegalArgumentException} for bytes that are no such
   * answer.
   */
  static WriteResult writeEnd(byte[] reply) {
    return read(reply, in -> writeEnd(in.get(), in));
  }

  static WriteResult writeEnd(byte kind, ByteBuffer in) {
    return switch (kind) {
      case NOT_LEADER -> new WriteResult.NotLeader(WireBuffer.optional(in));
      case MOVED -> new WriteResult.KeyNotInShard();
      default -> new WriteResult.Ended(outcome(kind, in, Outcome.OfWrite.class));
    };
  }

  static ShardRead read(byte[] reply) {
    return read(
        reply,
        in -> {
          byte kind = in.get();
          return switch (kind) {
            case MOVED -> new ShardRead.KeyNotInShard();
            case FOUND_WITH_DEADLINE ->
                new ShardRead.Answered(
                    new Outcome.Found(
                        WireBuffer.bytes(in),
                        in.getLong(),
                        OptionalLong.of(in.getLong()),
                        OptionalLong.of(in.getLong()),
                        WireBuffer.optional(in)));
            default -> new ShardRead.Answered(outcome(kind, in, Outcome.OfRead.class));
          };
        });
  }

  static List<Outcome.OfRead> reads(byte[] reply) {
    return read(
        reply,
        in -> {
          byte kind = in.get();
          if (kind == BUSY_AT_LIMIT) {
            return List.of(outcome(kind, in, Outcome.OfRead.class));
          }
          if (kind != READS) {
            throw new IllegalArgumentException("an answer to another kind of request");
          }
          return WireBuffer.list(in, each -> outcome(each.get(), each, Outcome.OfRead.class));
        });
  }

  public static ShardScan scan(byte[] reply) {
    return read(
        reply,
        in -> {
          byte kind = in.get();
          return switch (kind) {
            case ROWS, ROWS_WITH_TTL, ROWS_WITH_SIZES, ROWS_OF_SHARDS -> rows(kind, in);
            case UNAVAILABLE -> new ShardScan.Unavailable(WireBuffer.list(in, ByteBuffer::getLong));
            case MOVED -> new ShardScan.KeyNotInShard();
            default -> new ShardScan.Refused(outcome(kind, in, Outcome.Refusal.class));
          };
        });
  }

  static ShardChanges changes(byte[] reply) {
    return read(
        reply,
        in -> {
          byte kind = in.get();
          return switch (kind) {
            case MOVED -> new ShardChanges.KeyNotInShard();
            case CHANGES -> new ShardChanges.Answered(changesPage(in));
            case HISTORY_GONE -> new ShardChanges.Answered(new ChangesResult.Gone());
            case HISTORY_OFF -> new ShardChanges.Answered(new ChangesResult.HistoryOff());
            default ->
                new ShardChanges.Answered(
                    new ChangesResult.Refused(outcome(kind, in, Outcome.Refusal.class)));
          };
        });
  }

  private static ChangesResult changesPage(ByteBuffer in) {
    HashRange covered = WireBuffer.hashes(in);
    long version = in.getLong();
    Rest rest = WireBuffer.flag(in) ? Rest.MORE : Rest.NOTHING;
    return new ChangesResult.Page(
        covered, version, WireBuffer.list(in, ReplyCodec::keyChange), rest);
  }

  private static Outcome.KeysDeleted keysDeleted(ByteBuffer in) {
    int keys = in.getInt();
    long upToVersion = in.getLong();
    var next = new HashedKey(WireBuffer.bytes(in));
    return new Outcome.KeysDeleted(
        keys, upToVersion, Optional.of(next).filter(key -> key.bytes().length > 0));
  }

  private static KeyChange keyChange(ByteBuffer in) {
    byte type = in.get();
    byte[] key = WireBuffer.bytes(in);
    byte[] value = WireBuffer.bytes(in);
    long version = in.getLong();
    return new KeyChange(
        KeyChange.typeOf(type),
        key,
        value,
        version,
        KeyChange.isReserved(type) ? in.getLong() : version);
  }

  static NodeControl.SafeToStop safeToStop(byte[] reply) {
    return read(
        reply,
        in ->
            in.get() == SAFE
                ? new NodeControl.SafeToStop(true, List.of())
                : new NodeControl.SafeToStop(false, List.of(WireBuffer.text(in))));
  }

  static <T> T read(byte[] reply, Function<ByteBuffer, T> shape) {
    return WireBuffer.read(reply, "an answer", VERSION, shape);
  }

  private static ShardScan rows(byte kind, ByteBuffer in) {
    List<HashRange> covered =
        kind == ROWS_OF_SHARDS
            ? WireBuffer.list(in, WireBuffer::hashes)
            : List.of(WireBuffer.hashes(in));
    Rest rest = WireBuffer.flag(in) ? Rest.MORE : Rest.NOTHING;
    int count = in.getInt();
    if (count < 0 || count == 0 && rest == Rest.MORE) {
      throw new IllegalArgumentException("an answer of " + count + " rows and " + rest);
    }
    List<ScanResult.Row> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] key = WireBuffer.bytes(in);
      byte[] value = WireBuffer.bytes(in);
      long version = in.getLong();
      OptionalLong ttl = kind == ROWS ? OptionalLong.empty() : WireBuffer.optional(in);
      int valueBytes = hasSizes(kind) ? in.getInt() : value.length;
      rows.add(new ScanResult.Row(key, value, version, ttl, valueBytes));
    }
    return new ShardScan.Rows(covered, rows, rest);
  }

  static WireBuffer begin(int kind) {
    return new WireBuffer().u8(VERSION).u8(kind);
  }

  private static <T extends Outcome> T outcome(byte kind, ByteBuffer in, Class<T> expected) {
    Outcome outcome = outcome(kind, in);
    if (!expected.isInstance(outcome)) {
      throw new IllegalArgumentException("answer " + kind + " is to another kind of request");
    }
    return expected.cast(outcome);
  }

  private static Outcome outcome(byte kind, ByteBuffer in) {
    return switch (kind) {
      case COMMITTED -> new Outcome.Committed(operations(in));
      case NOT_COMMITTED -> new Outcome.NotCommitted(operations(in));
      case GROUP_WRITTEN -> new Outcome.GroupWritten(operations(in));
      case PREPARED -> new Outcome.Prepared(in.getLong(), operations(in));
      case DECIDED -> new Outcome.Decided(judged(in), StepCodec.tickets(in));
      default -> single(kind, in);
    };
  }

  private static Optional<Outcome.OfTransaction> judged(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case COMMITTED, NOT_COMMITTED -> Optional.of(outcome(kind, in, Outcome.OfTransaction.class));
      case NOT_DONE -> Optional.empty();
      default -> throw new IllegalArgumentException("decision " + kind + ": from a newer version");
    };
  }

  private static List<Outcome> operations(ByteBuffer in) {
    return WireBuffer.list(in, each -> single(each.get(), each));
  }

  private static Outcome single(byte kind, ByteBuffer in) {
    return switch (kind) {
      case 1 -> new Outcome.Created(in.getLong());
      case 2 -> new Outcome.Replaced(in.getLong());
      case 3 -> new Outcome.Deleted(in.getLong());
      case 4 -> new Outcome.NothingToDelete();
      case 5 -> new Outcome.PreconditionFailed(WireBuffer.optional(in));
      case 6 -> new Outcome.IdempotencyKeyReused();
      case 7 -> new Outcome.Unknown();
      case 8 -> new Outcome.Found(WireBuffer.bytes(in), in.getLong(), WireBuffer.optional(in));
      case 9 -> new Outcome.Missing(WireBuffer.optional(in));
      case 10 -> new Outcome.Busy(Limit.UNKNOWN);
      case 11 -> new Outcome.NoLeader();
      case 12 -> new Outcome.NoSuchKeyspace();
      case 13 -> new Outcome.DiskFull();
      case 14 -> new Outcome.IdempotencyTableFull();
      case 15 -> new Outcome.NotAMember();
      case 16 -> new Outcome.FeatureNotEnabled();
      case 17 ->
          new Outcome.Found(
              WireBuffer.bytes(in), in.getLong(), WireBuffer.optional(in), WireBuffer.optional(in));
      case 20 -> new Outcome.ConditionHeld(WireBuffer.optional(in));
      case NOT_DONE -> Outcome.NOT_DONE;
      case 22 -> new Outcome.ValuesTooLarge();
      case 24 -> new Outcome.KeyspaceNotReady();
      case 25 -> new Outcome.QuotaExceeded();
      case 26 -> new Outcome.MemoryFull();
      case 27 -> new Outcome.Added(in.getLong(), in.getLong(), WireBuffer.flag(in));
      case 28 -> new Outcome.NotANumber();
      case 29 -> new Outcome.OutOfRange(in.getLong());
      case 30 -> new Outcome.Superseded();
      case 31 -> new Outcome.TooManyWrites();
      case 32 ->
          new Outcome.Added(
              in.getLong(), in.getLong(), WireBuffer.flag(in), WireBuffer.optional(in));
      case 33 -> new Outcome.OutOfRange(in.getLong(), WireBuffer.optional(in));
      case 34 -> new Outcome.Locked();
      case 37 -> new Outcome.Forgotten(in.getLong());
      case 38 -> new Outcome.Finished(WireBuffer.hashes(in));
      case 39 -> new Outcome.PartlyOwned(WireBuffer.hashes(in));
      case 40 -> new Outcome.MayDeadlock();
      case 43 -> new Outcome.ReadOnly();
      case KEYS_DELETED -> keysDeleted(in);
      case BUSY_AT_LIMIT -> new Outcome.Busy(Limit.ofNumber(in.get()));
      default -> throw new IllegalArgumentException("answer " + kind + ": from a newer version");
    };
  }
}
