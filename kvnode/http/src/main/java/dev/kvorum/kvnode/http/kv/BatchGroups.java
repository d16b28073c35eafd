package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.shard.machine.command.Command;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Groups lines of a batch that begin at the same time and go to the same shard. */
final class BatchGroups {

  /**
   * @param kind a group is refused as a whole, so it has one kind of write: deletions are accepted
   *     while disk space is short
   * @param keepsTtl whether its puts keep their TTLs, which needs a higher level than other puts
   */
  private record Target(long shard, Class<?> kind, boolean keepsTtl) {}

  private final BatchOperations operations;
  private final BatchCapacity.LineAdmission admission;
  private final int valueBytesMax;
  private final BatchGroup.Kind reads;
  private final List<BatchGroup> all = new ArrayList<>();
  private final Map<Target, BatchGroup> open = new HashMap<>();

  /**
   * @param reads how gets and checks go
   */
  BatchGroups(
      BatchOperations operations,
      BatchCapacity.LineAdmission admission,
      int valueBytesMax,
      BatchGroup.Kind reads) {
    this.operations = operations;
    this.admission = admission;
    this.valueBytesMax = valueBytesMax;
    this.reads = reads;
  }

  /** Returns the line's group; empty if the node has no room for the line now. */
  Optional<BatchGroup> tryAdd(int number, BatchLine line) {
    Optional<Target> target = target(line);
    Optional<BatchGroup> known = target.map(open::get).filter(group -> group.hasRoom(line));
    if (known.isPresent()) {
      return tryJoin(known.get(), number, line) ? known : Optional.empty();
    }
    BatchGroup group = target.isPresent() ? shared(line) : single(line);
    if (!admission.tryBegin(group.answerBytesMax())) {
      return Optional.empty();
    }
    group.add(number, line);
    all.add(group);
    target.ifPresent(each -> open.put(each, group));
    return Optional.of(group);
  }

  boolean tryJoin(BatchGroup group, int number, BatchLine line) {
    boolean hasRoom = group.hasRoom(line) && admission.tryBegin(0);
    if (hasRoom) {
      group.add(number, line);
    }
    return hasRoom;
  }

  List<BatchGroup> all() {
    return all;
  }

  private static BatchGroup shared(BatchLine line) {
    return line.isRead()
        ? new BatchGroup(BatchGroup.Kind.READS, BatchGroup.BYTES_MAX)
        : new BatchGroup(BatchGroup.Kind.WRITES, 0);
  }

  private BatchGroup single(BatchLine line) {
    return new BatchGroup(BatchGroup.Kind.SINGLE, line.isRead() ? valueBytesMax : 0);
  }

  /** Empty if the line has to be carried out alone. */
  private Optional<Target> target(BatchLine line) {
    if (line.isRead() && reads == BatchGroup.Kind.READS) {
      return target(operations.groupOf(line.key()), line, BatchLine.Get.class);
    }
    if (!(line instanceof BatchLine.Write write)
        || write.command() instanceof Command.Touch
        || write.preconditions().needsSeveralTries()
        || write.valueBytes() > BatchGroup.BYTES_MAX) {
      return Optional.empty();
    }
    return target(operations.groupOf(write.key()), line, write.command().getClass());
  }

  private static Optional<Target> target(OptionalLong shard, BatchLine line, Class<?> kind) {
    boolean keepsTtl = line instanceof BatchLine.Write(Command.Put put, _) && put.keepsTtl();
    return shard.isPresent()
        ? Optional.of(new Target(shard.getAsLong(), kind, keepsTtl))
        : Optional.empty();
  }
}
