package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A page of this replica, merged with the answer of another one.
 *
 * @param page the newer row of each key, in the range that both cover
 * @param newer the rows that this replica lacks
 */
record MergedPage(RegisterPage page, List<Row> newer) {

  /** Both pages begin at the same key and ascend. */
  static MergedPage of(RegisterPage own, RegisterPage theirs) {
    List<Row> merged = new ArrayList<>();
    List<Row> newer = new ArrayList<>();
    List<Row> here = own.rows();
    KeyRange covered = own.covered().intersect(theirs.covered());
    int next = 0;
    for (Row row : theirs.rows()) {
      if (!covered.contains(row.key())) {
        break;
      }
      while (next < here.size() && Arrays.compareUnsigned(here.get(next).key(), row.key()) < 0) {
        merged.add(here.get(next++));
      }
      boolean isHere = next < here.size() && Arrays.equals(here.get(next).key(), row.key());
      if (isHere && here.get(next).value().version() >= row.value().version()) {
        merged.add(here.get(next));
      } else {
        merged.add(row);
        newer.add(row);
      }
      next += isHere ? 1 : 0;
    }
    while (next < here.size() && covered.contains(here.get(next).key())) {
      merged.add(here.get(next++));
    }
    return new MergedPage(new RegisterPage(covered, merged), newer);
  }
}
