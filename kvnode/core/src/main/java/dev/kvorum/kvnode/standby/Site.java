package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.PageQuery;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.control.StandbyRequests;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.status.NameState;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.util.List;

/**
 * One cluster, as the copier uses it. The admin API implements it, and so does the simulation. Each
 * method blocks, and throws {@link SiteException}. A request that fails may be carried out all the
 * same, also much later. Thread-safe.
 */
public interface Site {
  NameState state(String name);

  /** Returns the state of a name after the command, whether that has changed anything or not. */
  NameState commit(String name, CopierCommand command);

  /** Makes one attempt. */
  Cut cut(long keyspace);

  /**
   * @param sumOnly whether the page leaves its rows out
   */
  RowPage page(Cut cut, CutShard shard, PageQuery query, int number, boolean sumOnly);

  void renew(Cut cut);

  void release(Cut cut);

  /** Makes a standby, and returns its id. */
  long begin(StandbyRequests.Plan plan);

  /** Deletes a standby, unless it has its first copy. */
  void cancel(long standby);

  /**
   * Returns whether all shards have settled the rounds before this one; if not, a repeat goes on.
   */
  boolean settle(long standby, long round);

  void stage(long standby, long round, List<BackupRow> rows);

  /**
   * @param source the hashes of the shard that the records come from
   */
  void remember(long standby, long round, HashRange source, List<BackupRow> records);

  /** Promotes a standby whose source is retired. It may need a repeat, as the state then shows. */
  void promote(long standby);
}
