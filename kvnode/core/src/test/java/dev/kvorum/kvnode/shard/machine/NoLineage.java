package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import java.util.Optional;

/** For a node whose shards never split or merge. */
public class NoLineage implements ShardLineage {

  @Override
  public boolean canSplit(ShardState parent) {
    return false;
  }

  @Override
  public boolean canAbsorb(Engine target, HashRange range) {
    return false;
  }

  @Override
  public Optional<KeyValueMachine> machine(long shard) {
    return Optional.empty();
  }

  @Override
  public void noteFreezeCommitted(long shard, long frozenIndex) {}

  @Override
  public void claim(Engine target, ShardCommand.Absorb absorb, long index) {}

  @Override
  public boolean recordClaim(Engine target, ShardCommand.Absorb absorb, long index) {
    return false;
  }

  @Override
  public void endClaim(Engine target) {}

  @Override
  public void absorb(ShardCommand.Absorb absorb, long shiftMillis, Engine target, Batch batch) {
    throw new IllegalStateException("no shard is absorbed here");
  }

  @Override
  public void split(Engine parent, Batch batch) {
    throw new IllegalStateException("no shard is split here");
  }

  @Override
  public void makeChild(ChildOrigin childOrigin, Engine parent) {
    throw new IllegalStateException("no shard is split here");
  }

  @Override
  public boolean hasPendingChild(Engine parent) {
    return false;
  }

  @Override
  public boolean isNeeded(Engine engine) {
    return false;
  }

  @Override
  public void settled(Engine engine, long index) {}
}
