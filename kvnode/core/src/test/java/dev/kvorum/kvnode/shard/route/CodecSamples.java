package dev.kvorum.kvnode.shard.route;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.shard.machine.ChildOrigin;
import dev.kvorum.kvnode.shard.machine.DedupeRecord;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.WriterRecord;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterId;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.ChildShard;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.replica.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** The formats that {@link CodecTest} reads and writes. */
final class CodecSamples {

  /**
   * One format: the samples in its golden file, and a function that decodes and encodes bytes
   * again.
   */
  record Kind(String name, List<byte[]> samples, Function<byte[], byte[]> reread) {}

  private CodecSamples() {}

  static List<Kind> kinds() {
    return List.of(
        new Kind("command", commands(), CodecSamples::commandAgain),
        new Kind(
            "shard-command",
            shardCommands(),
            bytes -> ShardCommandCodec.encode(ShardCommandCodec.decode(bytes))),
        new Kind("shard-state", shardStates(), bytes -> ShardState.decode(bytes).encode()),
        new Kind("request", requests(), bytes -> RequestCodec.encode(RequestCodec.decode(bytes))),
        new Kind(
            "write-reply", writeReplies(), bytes -> ReplyCodec.encode(ReplyCodec.writeEnd(bytes))),
        new Kind("read-reply", readReplies(), bytes -> ReplyCodec.encode(ReplyCodec.read(bytes))),
        new Kind(
            "reads-request",
            BatchSamples.reads(),
            bytes -> RequestCodec.encode(RequestCodec.decode(bytes))),
        new Kind(
            "short-wait-write-request",
            BatchSamples.writeWithShortWait(),
            bytes -> RequestCodec.encode(RequestCodec.decode(bytes))),
        new Kind(
            "reads-reply", readsReplies(), bytes -> ReplyCodec.encode(ReplyCodec.reads(bytes))),
        new Kind(
            "scan-reply",
            ScanSamples.scanReplies(),
            bytes -> ReplyCodec.encode(ReplyCodec.scan(bytes))),
        new Kind(
            "scan-group-request",
            ScanSamples.scanGroupRequests(),
            bytes -> RequestCodec.encode(RequestCodec.decode(bytes))),
        new Kind(
            "scan-group-reply",
            ScanSamples.scanGroupReplies(),
            bytes -> ReplyCodec.encode(ReplyCodec.scan(bytes))),
        new Kind(
            "projected-request",
            projectedRequests(),
            bytes -> RequestCodec.encode(RequestCodec.decode(bytes))),
        new Kind(
            "projected-reply",
            projectedReplies(),
            bytes -> ReplyCodec.encode(ReplyCodec.scan(bytes))),
        new Kind(
            "traced-request",
            requests().stream().limit(2).map(TraceCodec::wrap).toList(),
            CodecSamples::tracedRequestAgain),
        new Kind(
            "traced-reply", tracedReplies(), bytes -> TraceCodec.encode(TraceCodec.reply(bytes))),
        new Kind(
            "changes-reply",
            changesReplies(),
            bytes -> ReplyCodec.encode(ReplyCodec.changes(bytes))),
        new Kind("writer-command", writerCommands(), CodecSamples::commandAgain),
        new Kind(
            "writer-reply",
            writerReplies(),
            bytes -> ReplyCodec.encode(ReplyCodec.writeEnd(bytes))),
        new Kind(
            "writer-record", writerRecords(writes()), bytes -> WriterRecord.decode(bytes).encode()),
        new Kind("deadline-command", DeadlineSamples.commands(), CodecSamples::commandAgain),
        new Kind(
            "deadline-reply",
            DeadlineSamples.replies(),
            bytes -> ReplyCodec.encode(ReplyCodec.read(bytes))),
        new Kind(
            "ttl-if-none-command",
            List.of(CommandCodec.encode(limitedAdd("a", 1)), CommandCodec.encode(limitedAdds())),
            CodecSamples::commandAgain),
        new Kind(
            "ttl-if-none-reply",
            List.of(
                ReplyCodec.encode(new Outcome.Added(3, -5, true, OptionalLong.of(9))),
                ReplyCodec.encode(new Outcome.OutOfRange(-5, OptionalLong.of(9)))),
            bytes -> ReplyCodec.encode(ReplyCodec.writeEnd(bytes))),
        new Kind(
            "ttl-if-none-record",
            writerRecords(List.of(limitedAdds())),
            bytes -> WriterRecord.decode(bytes).encode()),
        new Kind("kept-ttl-command", DeadlineSamples.keepingPuts(), CodecSamples::commandAgain),
        new Kind(
            "line-request",
            LineSamples.requests(),
            bytes -> RequestCodec.encode(RequestCodec.decode(bytes))),
        new Kind(
            "line-reply", LineSamples.replies(), bytes -> LineCodec.encode(LineCodec.reply(bytes))),
        new Kind(
            "deleted-keys-reply",
            Stream.of(Optional.of(new HashedKey(bytes("next"))), Optional.<HashedKey>empty())
                .map(next -> ReplyCodec.encode(new Outcome.KeysDeleted(3, 77, next)))
                .toList(),
            bytes -> ReplyCodec.encode(ReplyCodec.writeEnd(bytes))),
        new Kind("dedupe", dedupeRecords(), bytes -> DedupeRecord.decode(bytes).encode()),
        new Kind(
            "counters",
            List.of(new Counters(3, 1_700_000_000_000L).encode()),
            bytes -> Counters.decode(Optional.of(bytes)).encode()),
        new Kind(
            "value",
            List.of(
                new StoredValue(7, bytes("value")).encode(),
                new StoredValue(-1, new byte[0]).encode(),
                new StoredValue(7, 1_700_000_000_000L, bytes("value")).encode()),
            bytes -> StoredValue.decode(bytes).encode()));
  }

  private static byte[] commandAgain(byte[] bytes) {
    byte[] again = CommandCodec.encode(CommandCodec.decode(bytes));
    CommandCodec.stamp(again, CommandCodec.stampOf(bytes));
    return again;
  }

  private static List<Command> writes() {
    WriterRequest request = ScriptedLog.writer(7, 9);
    Command.Add add = ScriptedLog.add("{t}n", -5, -10, 10, OptionalLong.of(30_000));
    return List.of(
        add.on(new Condition.Absent()),
        ScriptedLog.with(request, ScriptedLog.put("key", "value")),
        ScriptedLog.with(request, ScriptedLog.add("key", 1)),
        new Transaction(List.of(add, ScriptedLog.delete("{t}b")), Optional.of(request)),
        new WriteGroup(List.of(add, ScriptedLog.add("{t}m", 1)), Optional.of(request)));
  }

  private static List<byte[]> writerCommands() {
    return writes().stream().map(CommandCodec::encode).toList();
  }

  private static List<byte[]> writerReplies() {
    return Stream.<Outcome.OfWrite>of(
            new Outcome.Added(3, -5, true),
            new Outcome.NotANumber(),
            new Outcome.OutOfRange(-5),
            new Outcome.Superseded(),
            new Outcome.TooManyWrites())
        .map(outcome -> ReplyCodec.encode(new WriteResult.Ended(outcome)))
        .toList();
  }

  private static Command.Add limitedAdd(String key, long by) {
    return ScriptedLog.addWithTtlIfNone(key, by, 3, 60_000);
  }

  /** They make a key, add to it, and are out of range. */
  private static Command limitedAdds() {
    return new WriteGroup(
        List.of(limitedAdd("a", 1), limitedAdd("a", 2), limitedAdd("a", 3)),
        Optional.of(new WriterRequest(new WriterId(1, 2), 3)));
  }

  /** As a shard stores it, since the digests are part of the format. */
  private static List<byte[]> writerRecords(List<Command> writes) {
    Engine engine = new MemoryStore().open(1);
    new ScriptedLog(ScriptedLog.machine(engine)).applyAll(writes.toArray(Command[]::new));
    try (View view = engine.view();
        Cursor records = view.scan(KeyRange.prefix(new byte[] {5}), Direction.FORWARD)) {
      return List.of(records.next().value());
    }
  }

  private static List<byte[]> commands() {
    Optional<RequestId> name = Optional.of(new IdempotencyKey(bytes("name")));
    List<Command> commands =
        List.of(
            ScriptedLog.put("key", "value"),
            new Command.Put(bytes("k"), new byte[0], new Condition.VersionIs(9), name),
            new Command.Delete(new byte[] {0, -1, 47}, new Condition.Present(), Optional.empty()),
            new Command.Delete(bytes("k"), new Condition.Absent(), name),
            ScriptedLog.put("key", "value", 30_000),
            new Command.Touch(bytes("k"), 30_000, new Condition.VersionIs(9), name),
            new Command.Touch(bytes("k"), 0, Condition.ALWAYS, Optional.empty()),
            new Transaction(
                List.of(
                    ScriptedLog.put("{t}a", "value"),
                    new Command.Delete(bytes("{t}b"), new Condition.Present(), Optional.empty()),
                    ScriptedLog.put("{t}c", "value", 30_000),
                    new Command.Touch(
                        bytes("{t}d"), 30_000, new Condition.VersionIs(9), Optional.empty()),
                    new Transaction.Get(bytes("{t}a")),
                    new Transaction.Check(bytes("{t}e"), new Condition.Absent())),
                name),
            new WriteGroup(List.of(ScriptedLog.put("a", "value"), ScriptedLog.delete("b"))));
    List<byte[]> encoded = commands.stream().map(CommandCodec::encode).toList();
    encoded.forEach(bytes -> CommandCodec.stamp(bytes, 1_700_000_000_000L));
    return encoded;
  }

  private static List<byte[]> shardCommands() {
    List<ShardCommand> commands =
        List.of(
            new ShardCommand.Begin(1, 3, HashRange.ALL),
            new ShardCommand.Split(7, child(9)),
            new ShardCommand.Freeze(8, 31),
            new ShardCommand.Unfreeze(9),
            new ShardCommand.Absorb(10, 4, new HashRange(HashRange.END / 2, HashRange.END), 1234),
            new ShardCommand.Configure(11, new ShardSettings(60_000, true, 1L << 50, 3_600_000)),
            new ShardCommand.Compare());
    return commands.stream().map(ShardCommandCodec::encode).toList();
  }

  private static List<byte[]> shardStates() {
    var half = new HashRange(0, HashRange.END / 2);
    var settings = new ShardSettings(60_000, false, 1L << 50, 3_600_000);
    var childOrigin =
        new ChildOrigin(
            new LogPosition(77, 3),
            new Counters(3, 1_700_000_000_000L),
            ShardSettings.INITIAL,
            child(9));
    List<ShardState> states =
        List.of(
            ShardState.begin(3, HashRange.ALL, 1),
            new ShardState(
                3, half, 7, ShardSettings.INITIAL, Optional.empty(), List.of(childOrigin)),
            new ShardState(3, half, 7, settings, Optional.empty(), List.of(childOrigin)),
            new ShardState(
                3, half, 8, settings, Optional.of(new ShardState.Frozen(31, 1234)), List.of()));
    return states.stream().map(ShardState::encode).toList();
  }

  static ChildShard child(long id) {
    return new ChildShard(
        id,
        new HashRange(HashRange.END / 2, HashRange.END),
        2,
        List.of(
            new Placement(21, -5, IntendedRole.VOTER), new Placement(22, 6, IntendedRole.LEARNER)));
  }

  private static List<byte[]> requests() {
    var stale = new Consistency.Stale(Optional.of(Duration.ofMillis(500)));
    var range = new KeyRange(bytes("a"), bytes("b"));
    List<ForwardedRequest> requests =
        List.of(
            BatchSamples.write(PendingWrite.DiskSpace.USED, LockPatience.UNTIL_DEADLINE),
            BatchSamples.write(PendingWrite.DiskSpace.FREED, LockPatience.UNTIL_DEADLINE),
            new ForwardedRequest.Read(2, 1, Consistency.LINEARIZABLE, bytes("key")),
            new ForwardedRequest.Read(2, 1, new Consistency.Lease(), bytes("key")),
            new ForwardedRequest.Read(2, 1, stale, bytes("key")),
            new ForwardedRequest.Read(2, 1, new Consistency.Stale(Optional.empty()), bytes("key")),
            new ForwardedRequest.Scan(
                3, 9, new ScanRequest(range, Direction.REVERSE, stale, 10, 1 << 20)),
            new ForwardedRequest.StopCheck(4, 9, -2),
            new ForwardedRequest.Transfer(5, 9, 77),
            new ForwardedRequest.Changes(
                6,
                9,
                new ChangesRequest(
                    List.of(
                        new WatchPosition(new HashRange(0, 1000), 7, 9),
                        WatchPosition.now(new HashRange(1000, HashRange.END))),
                    range,
                    WatchedChanges.LATEST,
                    10,
                    1 << 20)));
    return requests.stream().map(RequestCodec::encode).toList();
  }

  private static List<byte[]> projectedRequests() {
    var range = new KeyRange(bytes("u/"), bytes("u0"));
    return Stream.of(Projection.KEYS, new Projection(Projection.Content.VALUES, 2, bytes("/")))
        .map(
            each ->
                new ScanRequest(
                    range, Direction.FORWARD, Consistency.LINEARIZABLE, 10, 1 << 20, each))
        .map(scan -> new ForwardedRequest.Scan(3, 9, scan))
        .map(RequestCodec::encode)
        .toList();
  }

  private static byte[] tracedRequestAgain(byte[] bytes) {
    return TraceCodec.isTracedRequest(bytes)
        ? TraceCodec.wrap(RequestCodec.encode(RequestCodec.decode(TraceCodec.unwrap(bytes))))
        : RequestCodec.encode(RequestCodec.decode(bytes));
  }

  private static List<byte[]> tracedReplies() {
    List<Stage> stages =
        Stream.of("QUEUE LOG QUORUM PEER APPLY READ_INDEX ENGINE".split(" "))
            .map(kind -> new Stage(Stage.Kind.valueOf(kind), 10, 500, "node=2"))
            .toList();
    byte[] created = ReplyCodec.encode(new Outcome.Created(1));
    return List.of(TraceCodec.encode(new TraceCodec.TracedReply(700, stages, created)));
  }

  private static List<byte[]> projectedReplies() {
    var row = new ScanResult.Row(bytes("key"), bytes("value"), 3);
    var expiring = new ScanResult.Row(bytes("key"), bytes("value"), 3, OptionalLong.of(30_000));
    List<ScanResult.Row> rows = List.of(row, row.withoutValue(), expiring.withoutValue());
    return List.of(ReplyCodec.encode(new ShardScan.Rows(HashRange.ALL, rows, ShardScan.Rest.MORE)));
  }

  private static List<byte[]> changesReplies() {
    var changes =
        List.of(
            new KeyChange(KeyChange.Type.PUT, bytes("a"), bytes("value"), 7),
            new KeyChange(KeyChange.Type.DELETE, bytes("b"), new byte[0], 8),
            new KeyChange(KeyChange.Type.EXPIRE, bytes("c"), new byte[0], 9));
    List<ShardChanges> replies =
        List.of(
            answered(new ChangesResult.Page(HashRange.ALL, 9, changes, ShardScan.Rest.MORE)),
            answered(
                new ChangesResult.Page(new HashRange(5, 6), 0, List.of(), ShardScan.Rest.NOTHING)),
            answered(new ChangesResult.Gone()),
            answered(new ChangesResult.HistoryOff()),
            answered(new ChangesResult.Refused(new Outcome.Busy(Limit.UNKNOWN))),
            new ShardChanges.KeyNotInShard());
    return replies.stream().map(ReplyCodec::encode).toList();
  }

  private static ShardChanges answered(ChangesResult result) {
    return new ShardChanges.Answered(result);
  }

  private static List<byte[]> writeReplies() {
    List<byte[]> replies = new ArrayList<>();
    for (Outcome.OfWrite outcome : outcomes()) {
      replies.add(ReplyCodec.encode(new WriteResult.Ended(outcome)));
    }
    replies.add(ReplyCodec.encode(new WriteResult.NotLeader(OptionalLong.of(-7))));
    replies.add(ReplyCodec.encode(new WriteResult.NotLeader(OptionalLong.empty())));
    replies.add(ReplyCodec.encode(new WriteResult.KeyNotInShard()));
    return replies;
  }

  private static List<Outcome.OfWrite> outcomes() {
    return List.of(
        new Outcome.Created(1),
        new Outcome.Replaced(2),
        new Outcome.Deleted(3),
        new Outcome.NothingToDelete(),
        new Outcome.PreconditionFailed(OptionalLong.of(4)),
        new Outcome.PreconditionFailed(OptionalLong.empty()),
        new Outcome.IdempotencyKeyReused(),
        new Outcome.Unknown(),
        new Outcome.Busy(Limit.UNKNOWN),
        new Outcome.NoLeader(),
        new Outcome.NoSuchKeyspace(),
        new Outcome.DiskFull(),
        new Outcome.IdempotencyTableFull(),
        new Outcome.NotAMember(),
        new Outcome.FeatureNotEnabled(),
        new Outcome.Committed(
            List.of(
                new Outcome.Created(1),
                new Outcome.NothingToDelete(),
                new Outcome.ConditionHeld(OptionalLong.of(4)),
                new Outcome.Found(bytes("value"), 5, OptionalLong.empty()),
                new Outcome.ValuesTooLarge())),
        new Outcome.NotCommitted(
            List.of(
                new Outcome.PreconditionFailed(OptionalLong.of(4)),
                new Outcome.NotDone(),
                new Outcome.Missing(OptionalLong.empty()))),
        new Outcome.GroupWritten(List.of(new Outcome.Created(1), new Outcome.NotDone())));
  }

  private static List<byte[]> readReplies() {
    List<Outcome.OfRead> outcomes =
        List.of(
            new Outcome.Found(bytes("value"), 5, OptionalLong.empty()),
            new Outcome.Found(bytes("value"), 5, OptionalLong.of(12_000_000)),
            new Outcome.Missing(OptionalLong.of(1)),
            new Outcome.Missing(OptionalLong.empty()),
            new Outcome.NoLeader(),
            new Outcome.Found(
                bytes("value"), 5, OptionalLong.of(30_000), OptionalLong.of(12_000_000)));
    List<ShardRead> reads = new ArrayList<>();
    outcomes.forEach(outcome -> reads.add(new ShardRead.Answered(outcome)));
    reads.add(new ShardRead.KeyNotInShard());
    return reads.stream().map(ReplyCodec::encode).toList();
  }

  private static List<byte[]> readsReplies() {
    Outcome.OfRead found = new Outcome.Found(bytes("value"), 5, OptionalLong.empty());
    return Stream.<List<Outcome.OfRead>>of(
            List.of(found, new Outcome.Missing(OptionalLong.empty())),
            List.of(new Outcome.Busy(Limit.UNKNOWN)),
            List.of())
        .map(ReplyCodec::encode)
        .toList();
  }

  private static List<byte[]> dedupeRecords() {
    byte[] digest = DedupeRecord.digestOf(CommandCodec.encode(ScriptedLog.put("key", "value")));
    List<Outcome.OfWrite> remembered = new ArrayList<>(outcomes().subList(0, 6));
    remembered.add(
        new Outcome.Committed(
            List.of(
                new Outcome.Created(1),
                new Outcome.ConditionHeld(OptionalLong.of(4)),
                new Outcome.ConditionHeld(OptionalLong.empty()),
                new Outcome.NotDone())));
    remembered.add(
        new Outcome.NotCommitted(
            List.of(
                new Outcome.PreconditionFailed(OptionalLong.empty()),
                new Outcome.NotDone(),
                new Outcome.ValuesTooLarge())));
    return remembered.stream()
        .map(outcome -> new DedupeRecord(9, 1_700_000_000_000L, 0xcafe, digest, outcome).encode())
        .toList();
  }
}
