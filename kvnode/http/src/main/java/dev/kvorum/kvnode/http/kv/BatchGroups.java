package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.shard.machine.Command;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Groups lines of a batch that begin at the same time and go to the same shard. */
final class BatchGroups {

  private static final int LINES_MAX = 128;

  /** So that a group is no larger than a single value may be. */
  private static final int BYTES_MAX = 256 << 10;

  /** Lines that are carried out together; they have different keys. */
  static final class Group {

    private final List<Integer> lines = new ArrayList<>();
    private final List<BatchLine.Write> writes = new ArrayList<>();
    private int bytes;

    List<Integer> lines() {
      return lines;
    }

    List<BatchLine.Write> writes() {
      return writes;
    }

    private boolean hasRoom(int more) {
      return lines.size() < LINES_MAX && bytes + more <= BYTES_MAX;
    }

    private void add(int line, BatchLine.Write write, int size) {
      lines.add(line);
      writes.add(write);
      bytes += size;
    }
  }

  /**
   * @param kind a group is refused as a whole, so it has one kind of write: deletions are accepted
   *     while disk space is short, and puts below the feature level of adds
   */
  private record Target(long shard, Class<? extends Command.Write> kind) {}

  private final BatchOperations operations;
  private final List<Group> all = new ArrayList<>();
  private final Map<Target, Group> open = new HashMap<>();

  BatchGroups(BatchOperations operations) {
    this.operations = operations;
  }

  /** Returns false if the line has to be carried out alone. */
  boolean add(int number, BatchLine line) {
    if (!(line instanceof BatchLine.Write write)
        || write.command() instanceof Command.Touch
        || write.preconditions().needsSeveralTries()) {
      return false;
    }
    OptionalLong shard = operations.groupOf(write.key());
    int size = write.command() instanceof Command.Put put ? put.value().length : 0;
    if (shard.isEmpty() || size > BYTES_MAX) {
      return false;
    }
    var target = new Target(shard.getAsLong(), write.command().getClass());
    Group group = open.get(target);
    if (group == null || !group.hasRoom(size)) {
      group = new Group();
      open.put(target, group);
      all.add(group);
    }
    group.add(number, write, size);
    return true;
  }

  List<Group> all() {
    return all;
  }
}
