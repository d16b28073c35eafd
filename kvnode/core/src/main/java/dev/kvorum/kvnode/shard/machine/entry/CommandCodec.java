package dev.kvorum.kvnode.shard.machine.entry;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.ForwardId;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Proposal;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * A command as the bytes of a log entry, little-endian: u8 version, i64 stamp, u8 operation, u8
 * condition, u64 its version, the {@link RequestIdCodec request id}, u16 length of the key and the
 * key; a put with a TTL and a touch have u64 milliseconds, 0 for ever; the rest is the value, the
 * fields of an add, or the operations of a transaction or a group, which have no key before them.
 *
 * <p>The leader fills in the stamp when it proposes the command, so that the client's thread can
 * encode all else.
 */
public final class CommandCodec {

  static final byte VERSION = 1;
  static final byte PUT = 1;
  static final byte DELETE = 2;
  static final byte PUT_WITH_TTL = 3;
  static final byte TOUCH = 4;

  /** Only read, in logs from before 0.6.0. It may end with u64 milliseconds to catch up with. */
  private static final byte EXPIRE = 5;

  private static final byte TRANSACTION = 6;
  private static final byte LOAD = 7;
  private static final byte GROUP = 8;
  private static final byte CLEAN_UP = 9;
  static final byte ADD = 10;
  static final byte ADD_WITH_TTL_IF_NONE = 11;
  private static final byte TIME = 20;
  private static final byte FILL = 21;
  static final byte PUT_KEEPING_TTL = 22;
  private static final byte DELETE_KEYS = 23;
  static final byte STAGE = 24;
  static final byte SETTLE = 25;
  static final byte REMEMBER = 26;
  private static final int STAMP_AT = 1;
  private static final int OPERATION_AT = STAMP_AT + Long.BYTES;
  private static final int REQUEST_ID_AT = OPERATION_AT + 2 + Long.BYTES;
  private static final int KEY_BYTES_MAX = 0xffff;
  private static final int FIXED_BYTES = 1 + Long.BYTES + 1 + 1 + Long.BYTES + 1 + Short.BYTES;
  static final int EXPIRE_BYTES = FIXED_BYTES + Integer.BYTES;

  private CommandCodec() {}

  public static byte[] encode(Command command) {
    return encode(command, RequestIdCodec.encode(command.requestId()));
  }

  public static byte[] encode(Command command, ForwardId id) {
    return encode(command, RequestIdCodec.encode(id, command.requestId()));
  }

  private static byte[] encode(Command command, byte[] requestId) {
    byte[] key = command instanceof Command.Write write ? write.key() : NOTHING;
    byte[] rest =
        switch (command) {
          case Command.Put put -> put.value();
          case Command.Delete _, Command.Touch _ -> NOTHING;
          case Command.Add add -> TransactionCodec.addFields(add, new WireBuffer()).done();
          case Transaction transaction -> TransactionCodec.encode(transaction.operations());
          case WriteGroup group -> TransactionCodec.encode(group.writes());
        };
    byte operation = operation(command);
    Invariant.check(key.length <= KEY_BYTES_MAX, "a key's length fits its field");
    int size =
        REQUEST_ID_AT
            + requestId.length
            + Short.BYTES
            + key.length
            + (hasTtl(operation) ? Long.BYTES : 0)
            + rest.length;
    ByteBuffer out = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    out.put(VERSION).putLong(0).put(operation);
    Condition condition =
        command instanceof Command.Write write ? write.condition() : Condition.ALWAYS;
    out.put(ConditionCodec.kind(condition)).putLong(ConditionCodec.version(condition));
    out.put(requestId);
    out.putShort((short) key.length).put(key);
    if (hasTtl(operation)) {
      out.putLong(ttlMillis(command));
    }
    out.put(rest);
    return out.array();
  }

  private static byte[] withoutKey(byte operation, int rows) {
    return ByteBuffer.allocate(EXPIRE_BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(VERSION)
        .putLong(0)
        .put(operation)
        .putInt(FIXED_BYTES, rows)
        .array();
  }

  /** Encodes a {@link LogCommand.Expire}: the fields of a write without a key, and u32 rowsMax. */
  public static byte[] cleanUp(int rowsMax) {
    return withoutKey(CLEAN_UP, rowsMax);
  }

  /** The first bytes of a {@link TimeCommand}. */
  static byte[] timeHeader() {
    return withoutKey(TIME, 0);
  }

  /** The first bytes of a {@link FillPage} with so many rows. */
  static byte[] fillHeader(int rows) {
    return withoutKey(FILL, rows);
  }

  /** The first bytes of a {@link DeleteKeys}. */
  static byte[] deletionHeader(int rowsMax) {
    return withoutKey(DELETE_KEYS, rowsMax);
  }

  /** How many values a command stores at most. */
  public static long putCount(byte[] encoded) {
    return switch (operationOf(encoded)) {
      case PUT, PUT_WITH_TTL, PUT_KEEPING_TTL, ADD, ADD_WITH_TTL_IF_NONE -> 1;
      case LOAD -> decodeLoad(encoded).rows().size();
      case STAGE -> rowsOfStandby(encoded);
      case FILL -> littleEndian(encoded).getInt(FIXED_BYTES);
      case TRANSACTION, GROUP -> decodeKeys(encoded).putCount();
      default -> StepCodec.isStep(encoded) ? decodeKeys(encoded).putCount() : 0;
    };
  }

  /** How many records of retries a command brings from another cluster. */
  public static int copiedRecordCount(byte[] encoded) {
    return operationOf(encoded) == REMEMBER ? rowsOfStandby(encoded) : 0;
  }

  /** Their number follows the round of a {@link StandbyEntry}. */
  private static int rowsOfStandby(byte[] encoded) {
    return littleEndian(encoded).getInt(OPERATION_AT + 1 + Long.BYTES);
  }

  public static Optional<RequestId> requestIdOf(byte[] encoded) {
    if (StepCodec.isStep(encoded)) {
      return StepCodec.isDecision(encoded) ? decodeKeys(encoded).requestId() : Optional.empty();
    }
    return !isProposal(encoded) || encoded[REQUEST_ID_AT] == 0
        ? Optional.empty()
        : RequestIdCodec.decode(littleEndian(encoded).position(REQUEST_ID_AT));
  }

  public static Optional<ForwardId> forwardIdOf(byte[] encoded) {
    return !isProposal(encoded) || StepCodec.isStep(encoded)
        ? Optional.empty()
        : RequestIdCodec.decodeForwardId(littleEndian(encoded).position(REQUEST_ID_AT));
  }

  /** Encodes a {@link LogCommand.Load}: u8 version, i64 stamp, u8 7, rows. */
  public static byte[] load(List<BackupRow> rows) {
    return BackupRow.encode(rows, new WireBuffer().u8(VERSION).u64(0).u8(LOAD)).done();
  }

  /** Throws as {@link #decode} does. A proposal stays encoded, so its bytes aren't checked yet. */
  public static LogCommand.Stamped decodeStamped(byte[] encoded) {
    return decoderOf(encoded).orElse(LogCommand.Proposed::new).apply(encoded);
  }

  /**
   * The level from which on all nodes know a command that another node has sent. Throws as {@link
   * #decode} does, and for a command that only a leader proposes.
   */
  public static int featureLevel(byte[] encoded) {
    return switch (decodeStamped(encoded)) {
      case LogCommand.Expire _ ->
          throw new IllegalArgumentException(
              "a removal of expired keys, which only a leader proposes");
      case LogCommand.Proposed _ -> decodeKeys(encoded).featureLevel();
      case DeleteKeys _ -> FeatureLevel.DELETIONS_IN_SHARDS;
      case StandbyEntry _ -> FeatureLevel.STANDBYS;
      case LogCommand.Load _, TimeCommand _, FillPage _ -> FeatureLevel.OLDEST;
    };
  }

  /** Whether a command is {@link LogCommand.Proposed}, so that {@link #decodeKeys} takes it. */
  public static boolean isProposal(byte[] encoded) {
    return decoderOf(encoded).isEmpty();
  }

  /** Empty for a proposal. */
  private static Optional<Function<byte[], LogCommand.Stamped>> decoderOf(byte[] encoded) {
    return switch (operationOf(encoded)) {
      case EXPIRE, CLEAN_UP -> Optional.of(CommandCodec::decodeExpire);
      case LOAD -> Optional.of(CommandCodec::decodeLoad);
      case TIME -> Optional.of(TimeCommand::decode);
      case FILL -> Optional.of(FillPage::decode);
      case DELETE_KEYS -> Optional.of(DeleteKeys::decode);
      case STAGE, SETTLE, REMEMBER -> Optional.of(StandbyEntry::decode);
      default -> Optional.empty();
    };
  }

  private static LogCommand.Expire decodeExpire(byte[] encoded) {
    return WireBuffer.read(
        encoded,
        "a command",
        VERSION,
        in ->
            new LogCommand.Expire(
                in.position(FIXED_BYTES).getInt(),
                operationOf(encoded) == CLEAN_UP,
                in.hasRemaining() ? in.getLong() : 0));
  }

  private static LogCommand.Load decodeLoad(byte[] encoded) {
    return new LogCommand.Load(
        WireBuffer.read(
            encoded, "a command", VERSION, in -> BackupRow.decode(in.position(OPERATION_AT + 1))));
  }

  /**
   * Whether a command may write or return much more than its own bytes: a touch rewrites the value,
   * a transaction reads several.
   */
  public static boolean usesStoredValues(byte[] encoded) {
    byte operation = operationOf(encoded);
    return operation == TOUCH || operation == TRANSACTION || StepCodec.isStep(encoded);
  }

  /** Whether a command may take or release a lock. */
  public static boolean isPutOrDelete(byte[] encoded) {
    byte operation = operationOf(encoded);
    return operation == PUT || operation == PUT_WITH_TTL || operation == DELETE;
  }

  /** 0 for bytes that end before it. */
  static byte operationOf(byte[] encoded) {
    return encoded.length > OPERATION_AT ? encoded[OPERATION_AT] : 0;
  }

  public static void stamp(byte[] encoded, long stamp) {
    littleEndian(encoded).putLong(STAMP_AT, stamp);
  }

  public static long stampOf(byte[] encoded) {
    return littleEndian(encoded).getLong(STAMP_AT);
  }

  /**
   * Throws {@link IllegalArgumentException} for a version that this build does not know, and for
   * bytes that are no command.
   */
  public static Command decode(byte[] encoded) {
    return decode(encoded, ValueBytes.COPIED);
  }

  /** Whether a command has gets or checks, and no write. */
  public static boolean onlyReads(byte[] encoded) {
    if (StepCodec.isStep(encoded)) {
      List<Transaction.Op> operations = StepCodec.decode(encoded, ValueBytes.SKIPPED).operations();
      return !operations.isEmpty()
          && operations.stream().noneMatch(Command.Write.class::isInstance);
    }
    return operationOf(encoded) == TRANSACTION && ((Transaction) decodeKeys(encoded)).isReadOnly();
  }

  /** As {@link #decode}, also for the step of a transaction. Its puts have empty values. */
  public static Proposal decodeKeys(byte[] encoded) {
    return decodeProposal(encoded, ValueBytes.SKIPPED);
  }

  public static Proposal decodeProposal(byte[] encoded, ValueBytes values) {
    return StepCodec.isStep(encoded) ? StepCodec.decode(encoded, values) : decode(encoded, values);
  }

  static Command decode(byte[] encoded, ValueBytes values) {
    return WireBuffer.read(encoded, "a command", VERSION, in -> command(in, values));
  }

  private static Command command(ByteBuffer in, ValueBytes values) {
    in.getLong();
    byte operation = in.get();
    Condition condition = ConditionCodec.decode(in.get(), in);
    Optional<RequestId> named = RequestIdCodec.decode(in);
    byte[] key = ValueBytes.COPIED.read(in, Short.toUnsignedInt(in.getShort()));
    return switch (operation) {
      case PUT -> new Command.Put(key, values.read(in, in.remaining()), condition, named);
      case DELETE -> new Command.Delete(key, condition, named);
      case PUT_WITH_TTL -> {
        OptionalLong ttl = OptionalLong.of(ttlMillis(in));
        yield new Command.Put(key, values.read(in, in.remaining()), ttl, condition, named);
      }
      case PUT_KEEPING_TTL ->
          Command.Put.keepingTtl(key, values.read(in, in.remaining()), condition, named);
      case TOUCH -> new Command.Touch(key, ttlMillis(in), condition, named);
      case ADD, ADD_WITH_TTL_IF_NONE -> TransactionCodec.add(operation, key, condition, named, in);
      case TRANSACTION, GROUP -> {
        if (key.length > 0 || condition != Condition.ALWAYS) {
          throw new IllegalArgumentException("a transaction with a key or condition of its own");
        }
        List<Transaction.Op> operations = TransactionCodec.decode(in, values);
        yield operation == TRANSACTION
            ? new Transaction(operations, named)
            : group(operations, named);
      }
      default ->
          throw new IllegalArgumentException("command " + operation + ": from a newer version");
    };
  }

  private static WriteGroup group(List<Transaction.Op> operations, Optional<RequestId> named) {
    List<Command.Write> writes = new ArrayList<>(operations.size());
    for (Transaction.Op operation : operations) {
      if (!(operation instanceof Command.Write write)) {
        throw new IllegalArgumentException("a group of writes that has others");
      }
      writes.add(write);
    }
    if (named.filter(IdempotencyKey.class::isInstance).isPresent()) {
      throw new IllegalArgumentException("a group of writes with an idempotency key");
    }
    return new WriteGroup(writes, named.map(WriterRequest.class::cast));
  }

  /** Feeds an encoded command without its stamp and forward id to a digest. */
  public static void digestUnstamped(byte[] encoded, MessageDigest digest) {
    int after = STAMP_AT + Long.BYTES;
    digest.update(encoded, 0, STAMP_AT);
    digest.update(encoded, after, REQUEST_ID_AT - after);
    ByteBuffer rest = littleEndian(encoded).position(REQUEST_ID_AT);
    RequestIdCodec.decodeForwardId(rest);
    digest.update(rest);
  }

  private static final byte[] NOTHING = {};

  static byte operation(Command command) {
    return switch (command) {
      case Command.Put put when put.keepsTtl() -> PUT_KEEPING_TTL;
      case Command.Put put -> put.ttlMillis().isPresent() ? PUT_WITH_TTL : PUT;
      case Command.Delete _ -> DELETE;
      case Command.Touch _ -> TOUCH;
      case Command.Add add -> add.ttlIfNone() ? ADD_WITH_TTL_IF_NONE : ADD;
      case Transaction _ -> TRANSACTION;
      case WriteGroup _ -> GROUP;
    };
  }

  static boolean hasTtl(byte operation) {
    return operation == PUT_WITH_TTL || operation == TOUCH;
  }

  /** Of a command that {@link #hasTtl}. */
  static long ttlMillis(Command command) {
    return switch (command) {
      case Command.Put put -> put.ttlMillis().orElseThrow();
      case Command.Touch touch -> touch.ttlMillis();
      case Command.Delete _, Command.Add _, Transaction _, WriteGroup _ ->
          throw new Invariant.Broken("no TTL belongs to this command");
    };
  }

  /** 0 stands for ever. */
  static long ttlMillis(ByteBuffer in) {
    return checkedTtl(in.getLong());
  }

  static long checkedTtl(long millis) {
    if (millis < 0) {
      throw new IllegalArgumentException("a TTL of " + millis + " ms");
    }
    return millis;
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
