export { BatchError } from "./batch.ts";
export { Kvorum } from "./client.ts";
export { type Config, configFromEnv } from "./config.ts";
export { type Data, Entry } from "./entry.ts";
export { type ErrorCode, KvorumError } from "./errors.ts";
export type { Keyspace } from "./keyspace.ts";
export type { LockOptions } from "./lock-waiter.ts";
export type { Lock } from "./lock.ts";
export type {
  AddOptions,
  AddSettings,
  AtomicOptions,
  CallOptions,
  Condition,
  GetOptions,
  Operation,
  PutOptions,
  PutSettings,
  ReadOptions,
  Ttl,
  WriteOptions,
} from "./options.ts";
export {
  type Count,
  type CountOptions,
  type DeleteRangeOptions,
  Folder,
  type FolderCount,
  type FolderOptions,
  type Range,
  type ScanOptions,
} from "./ranges.ts";
export type { Transaction, TransactOptions } from "./transaction.ts";
export type { Watch, WatchEvent, WatchOptions } from "./watch.ts";
