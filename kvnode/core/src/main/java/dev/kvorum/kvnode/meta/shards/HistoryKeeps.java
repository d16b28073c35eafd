package dev.kvorum.kvnode.meta.shards;

/** What the history of a keyspace has. Each includes the one before; the ordinal is stored. */
public enum HistoryKeeps {
  /** Which keys were put, deleted or have expired: enough for watches. */
  KEYS,

  /** Also which keys got another TTL: enough for incremental backups. */
  RENEWALS,

  /** Also the value of each put: enough for watches of all changes. */
  VALUES
}
