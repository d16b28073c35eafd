// GET /admin/overview, as far as the console reads it. docs/reference/admin-api.md explains the members.
// Ids are decimal strings, and what a node doesn't know is absent.

/**
 * @typedef {object} Overview
 * @property {string} cursor
 * @property {boolean} complete
 * @property {number} nowMillis
 * @property {string} answeredBy
 * @property {{ id: string, name: string, level: number, namespace?: string,
 *   kv?: { before: string, after: string } }} cluster
 * @property {{ severity: 'ok' | 'warning' | 'critical', text: string }} health
 * @property {Warning[]} warnings
 * @property {ClusterNode[]} nodes
 * @property {Keyspace[]} keyspaces
 * @property {Standby[]} [standbys]
 * @property {Shard[]} shards
 * @property {{ running: Operation[], ended: Operation[] }} operations
 * @property {{ level: number, newestLevel: number, obstacle?: string }} [upgrade]
 * @property {Comparison} comparison
 * @property {{ stepMillis: number, slotsMax: number, points: Point[] }} samples
 * @property {ClusterEvent[]} events
 */

/**
 * @typedef {{ name: string, severity: 'critical' | 'warning' | 'info', text: string,
 *   shards: string[], nodes: string[], next: string, command?: string }} Warning
 */

/**
 * @typedef {{ id: string, ordinal: number, name: string, address: string, zone: string,
 *   membership: 'member' | 'draining' | 'dead' | 'dead-draining',
 *   state: 'ready' | 'starting' | 'warming-up' | 'unhealthy' | 'stopping' | 'silent',
 *   detail?: string, adminUrl?: string,
 *   replicas: number, leaders: number, version?: string, level?: number, shouldNotLead?: string,
 *   replaced?: boolean,
 *   silentMillis?: number, uptimeMillis?: number, roundTripMillis?: number, sync?: string,
 *   disk?: { sizeBytes: number, freeBytes: number, writable: boolean },
 *   requestsPerSecond?: number, putP99Millis?: number, getP99Millis?: number,
 *   syncsPerSecond?: number, syncP99Millis?: number,
 *   certificate?: { expiresInMillis: number, caExpiresInMillis?: number, problem?: string }
 * }} ClusterNode
 */

/**
 * @typedef {{ id: string, name: string, mode: 'raft' | 'leaderless', engine: string, phase: string,
 *   replicationFactor: number, shards: number, shardsWanted: number, defaultTtl: string,
 *   history: string, quotaBytes: number, bytes?: number, full?: boolean, readOnly: boolean,
 *   deletedInHours?: number }} Keyspace
 */

/**
 * Its id is that of its keyspace.
 * @typedef {{ id: string, name: string, phase: string, source: { cluster: string, name: string },
 *   dataAtMillis?: number, lagMillis?: number, problem?: string, switchFailure?: string }} Standby
 */

/**
 * Meta's keyspace is empty.
 * @typedef {{ id: string, keyspace: string, hashFrom: number, hashTo: number,
 *   mode: 'raft' | 'leaderless', phase: string, change: string,
 *   health: 'ok' | 'at-risk' | 'unavailable', spareVoters: number, leader?: string, term?: number,
 *   bytes?: number, operation?: string, sweepAgeMillis?: number, replicas: Replica[] }} Shard
 */

/**
 * @typedef {'leader' | 'follower' | 'learner' | 'leaving' | 'replica'} Role
 * @typedef {Role | 'silent' | 'suspect' | 'lagging'} ReplicaState
 * @typedef {{ node: string, role: Role, state: ReplicaState, lag?: number, bytes?: number }} Replica
 */

/**
 * @typedef {{ id: string, kind: string, state: 'running' | 'done' | 'aborted', cause: string, because: string,
 *   phase: string, phases: { phase: string, atMillis: number }[],
 *   shard?: string, from?: string, to?: string, replaces?: string,
 *   receiver?: string, donor?: string,
 *   keyspace?: string, shards?: number, progress?: string, waiting?: { why: string }[],
 *   why?: string, endedAtMillis?: number, tookMillis?: number,
 *   receipt?: { requests?: number, failed: number, longestPauseMillis: number, bytesMoved: number }
 * }} Operation
 */

/**
 * @typedef {{ verdict: 'equal' | 'different' | 'unknown', reason?: string, running: boolean,
 *   oldestAtMillis?: number, shardsComparable: number, shardsCompared: number,
 *   shards: { id: string, suspects: string[] }[] }} Comparison
 */

/**
 * @typedef {'requests' | 'get' | 'put' | 'failed' | 'putP50Millis' | 'putP99Millis'
 *   | 'getP50Millis' | 'getP99Millis' | 'syncP99Millis'} Figure
 * @typedef {{ slot: number, ageMillis: number } & Partial<Record<Figure, number>>} Point
 */

/**
 * @typedef {{ id: string, ageMillis: number, node: string, kind: string,
 *   severity: 'info' | 'warning', shard?: string, about?: string, text: string }} ClusterEvent
 */

export {};
