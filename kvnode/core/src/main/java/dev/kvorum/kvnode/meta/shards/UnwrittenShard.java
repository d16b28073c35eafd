package dev.kvorum.kvnode.meta.shards;

/**
 * A replica says that its shard has had no write up to the state in which it has this range and
 * these settings. A leaderless replica speaks only for itself, and has no settings.
 */
public record UnwrittenShard(HashRange range, ShardSettings settings) {}
