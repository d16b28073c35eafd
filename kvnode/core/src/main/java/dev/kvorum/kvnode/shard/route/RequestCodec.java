package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.peer.PeerRequestKind;
import dev.kvorum.kvnode.shard.machine.RecordLookup;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.replica.LockPatience;
import dev.kvorum.kvnode.shard.replica.PendingWrite;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Changes;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.FindRecord;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Line;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Read;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Reads;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Scan;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.StopCheck;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Transfer;
import dev.kvorum.kvnode.shard.route.ForwardedRequest.Write;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * Encodes forwarded requests: u8 version, u8 kind, u64 shard, u32 remaining milliseconds, then the
 * fields of that kind.
 */
final class RequestCodec {

  private static final byte VERSION = (byte) PeerRequestKind.FORWARDED.code();
  private static final byte WRITE = 1;
  private static final byte CHANGES = 6;
  private static final byte PROJECTED_SCAN = 7;
  private static final byte READS = 9;
  private static final byte SCAN_GROUP = 10;
  private static final byte ALL_CHANGES = 11;
  private static final byte FIND_RECORD = 12;
  private static final byte WRITE_WITH_SHORT_WAIT = 13;
  private static final byte LINE = 14;

  private RequestCodec() {}

  static byte[] encode(ForwardedRequest request) {
    WireBuffer out =
        new WireBuffer()
            .u8(VERSION)
            .u8(kind(request))
            .u64(request.shard())
            .u32(request.remainingMillis());
    switch (request) {
      case Write write ->
          out.u8(write.diskSpace() == PendingWrite.DiskSpace.USED ? 1 : 0).bytes(write.command());
      case Read read -> read.consistency().encode(out).bytes(read.key());
      case Reads(long _, int _, ReadGroup group) -> {
        out.u32(group.keys().size());
        group.keys().forEach(out::bytes);
        out.u32(group.bytesMax());
      }
      case Scan(List<Long> shards, int _, ScanRequest scan) -> {
        if (shards.size() > 1) {
          out.u32(shards.size() - 1);
          shards.stream().skip(1).forEach(out::u64);
        }
        scan.encode(out, !scan.projection().isAll() || shards.size() > 1);
      }
      case Changes(long _, int _, ChangesRequest changes) -> {
        out.positions(changes.positions());
        out.range(changes.keys()).u32(changes.rowsMax()).u32(changes.bytesMax());
      }
      case FindRecord find -> find.lookup().encode(out);
      case Line line -> LineCodec.encode(line.request(), out);
      case StopCheck check -> out.u64(check.node());
      case Transfer transfer -> out.u64(transfer.node());
    }
    return out.done();
  }

  /** Whether a request asks for changes, or is one of waiters; looks at nothing else. */
  static boolean mayWait(byte[] bytes) {
    return bytes.length > 1
        && bytes[0] == VERSION
        && (bytes[1] == CHANGES || bytes[1] == ALL_CHANGES || bytes[1] == LINE);
  }

  /** Throws {@link IllegalArgumentException} for bytes that are no request. */
  static ForwardedRequest decode(byte[] bytes) {
    return WireBuffer.read(bytes, "a request", VERSION, RequestCodec::request);
  }

  private static ForwardedRequest request(ByteBuffer in) {
    byte kind = in.get();
    long shard = in.getLong();
    int remaining = in.getInt();
    return switch (kind) {
      case WRITE, WRITE_WITH_SHORT_WAIT -> {
        PendingWrite.DiskSpace diskSpace =
            WireBuffer.flag(in) ? PendingWrite.DiskSpace.USED : PendingWrite.DiskSpace.FREED;
        LockPatience patience = kind == WRITE ? LockPatience.UNTIL_DEADLINE : LockPatience.SHORT;
        yield new Write(shard, remaining, diskSpace, patience, WireBuffer.bytes(in));
      }
      case 2 -> new Read(shard, remaining, Consistency.decode(in), WireBuffer.bytes(in));
      case READS ->
          new Reads(
              shard, remaining, new ReadGroup(WireBuffer.list(in, WireBuffer::bytes), in.getInt()));
      case 3 -> new Scan(shard, remaining, ScanRequest.decode(in, false));
      case PROJECTED_SCAN -> new Scan(shard, remaining, leavingOut(ScanRequest.decode(in, true)));
      case SCAN_GROUP ->
          new Scan(
              Stream.concat(Stream.of(shard), WireBuffer.list(in, ByteBuffer::getLong).stream())
                  .toList(),
              remaining,
              ScanRequest.decode(in, true));
      case FIND_RECORD -> new FindRecord(shard, remaining, RecordLookup.decode(in));
      case LINE -> new Line(shard, remaining, LineCodec.request(in));
      case 4 -> new StopCheck(shard, remaining, in.getLong());
      case 5 -> new Transfer(shard, remaining, in.getLong());
      case CHANGES, ALL_CHANGES ->
          new Changes(
              shard,
              remaining,
              new ChangesRequest(
                  WireBuffer.positions(in),
                  WireBuffer.range(in),
                  kind == CHANGES ? WatchedChanges.LATEST : WatchedChanges.ALL,
                  in.getInt(),
                  in.getInt()));
      default -> throw new IllegalArgumentException("request " + kind + ": from a newer version");
    };
  }

  private static ScanRequest leavingOut(ScanRequest scan) {
    if (scan.projection().isAll()) {
      throw new IllegalArgumentException("a projection that leaves nothing out");
    }
    return scan;
  }

  private static int kind(ForwardedRequest request) {
    return switch (request) {
      case Write write -> write.patience() == LockPatience.SHORT ? WRITE_WITH_SHORT_WAIT : WRITE;
      case Read _ -> 2;
      case Reads _ -> READS;
      case Scan scan when scan.shards().size() > 1 -> SCAN_GROUP;
      case Scan scan -> scan.request().projection().isAll() ? 3 : PROJECTED_SCAN;
      case FindRecord _ -> FIND_RECORD;
      case Line _ -> LINE;
      case StopCheck _ -> 4;
      case Transfer _ -> 5;
      case Changes changes ->
          changes.request().changes() == WatchedChanges.LATEST ? CHANGES : ALL_CHANGES;
    };
  }
}
