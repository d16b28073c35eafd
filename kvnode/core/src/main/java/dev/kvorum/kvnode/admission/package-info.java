/**
 * Decides whether a node takes on a client's request now, lets it wait, or refuses it. A refusal
 * names its {@link dev.kvorum.kvnode.shard.machine.result.Limit}, and nothing was done.
 *
 * <p>A request passes these stages, in this order. Each item says what the stage counts, and names
 * its limits:
 *
 * <ol>
 *   <li>{@code ConnectionMemory} counts the heap of a port's connections: {@code connections}.
 *   <li>{@code UserRateLimits} counts the requests and bytes of a user in each second, if the
 *       administrator has limited them: {@code user-request-rate}, {@code user-byte-rate}.
 *   <li>{@code ProcessorThrottle} counts the load of each user, and slows the heaviest users down
 *       while the processors of a shared node are overloaded: {@code processor-time}.
 *   <li>{@code RequestsInFlight} counts the requests that a port is answering: {@code
 *       requests-in-flight}, {@code admin-port-key-requests}.
 *   <li>{@code RequestMemory} counts the heap of bodies, batches and responses: {@code
 *       request-memory}.
 *   <li>{@code LargeWrites} counts the bytes of the large writes that a shared node has under way,
 *       with the values that touches rewrite: {@code large-writes}.
 *   <li>{@code ShardWrites} counts the writes that a shared node has under way in each shard:
 *       {@code shard-writes}.
 *   <li>{@code UserRetryRecords} counts the records for retries that each user has made: {@code
 *       user-retry-records}.
 *   <li>{@code BusyRetries} counts the requests that a later check has refused as busy, and that
 *       wait for another try. A request that gets no further try keeps the limit of that check.
 * </ol>
 *
 * <p>The first five are the entry stages, which the package {@code http} calls. A request of the
 * admin API has no rate limit, and gets its place in flight before it meets the throttle. {@link
 * dev.kvorum.kvnode.admission.AdmittingStore} runs the others, for each write or group of writes;
 * reads and scans pass only the last. The stages wait within one {@link
 * dev.kvorum.kvnode.admission.WaitBudget}, and {@link dev.kvorum.kvnode.admission.Sharing} says
 * whether the node is shared. Where a stage has too little for all, the package {@code fair}
 * chooses whose request goes first.
 *
 * <p>The other checks need what is known only where the work is done, and stay there:
 *
 * <ul>
 *   <li>On the node that the client has asked:
 *       <ul>
 *         <li>{@code BatchRun}: {@code batch-time}, {@code batch-order}. {@code BatchCapacity}
 *             refuses no line, but lets a batch go on line by line.
 *         <li>{@code TransferPace} refuses nothing, but lets long responses rest while other
 *             threads wait for a processor.
 *         <li>{@code WatchMemory}: {@code watch-memory}.
 *         <li>{@code WaitService}, and {@code KeyLines} at the leader: {@code waiters}.
 *         <li>{@code ScanMemory}: {@code scan-memory}.
 *         <li>{@code SuspendableStore} and {@code WriteRequest}: {@code node-was-away}.
 *         <li>{@code TransactionCoordinator}: {@code transaction-memory}.
 *         <li>{@code SnapshotScans}: {@code open-snapshots}, {@code snapshot-pauses}, {@code
 *             snapshot-read}.
 *         <li>{@code ConditionalWrites}: {@code key-contention}.
 *         <li>{@code Router}: {@code keyspace-quota}, {@code feature-level}.
 *         <li>{@code QuorumWrite}: {@code shard-split}, {@code version-clock}.
 *         <li>{@code PeerLink}: {@code peer-queue}.
 *         <li>{@code UserRequests}: {@code user-changes}. {@code RestoreService}: {@code
 *             restore-bodies}.
 *       </ul>
 *   <li>On a node with a replica of the shard:
 *       <ul>
 *         <li>{@code EngineReads}: {@code engine-reads}.
 *         <li>{@code ReplicaInbox} and {@code Proposals}: {@code replica-queue}, {@code
 *             log-memory}, {@code log-size}.
 *         <li>{@code LockQueue}: {@code lock-queue}.
 *         <li>{@code WriteAdmission}: {@code disk-space}, {@code memory-engine}, {@code
 *             retry-records}, {@code borrowed-memory}.
 *         <li>{@code LockingProcessor}, when the write is applied: {@code lock-table}.
 *       </ul>
 * </ul>
 *
 * <p>Threads: a stage runs on the thread of its request. {@code kvorum-throttle} measures the
 * processors while they may be overloaded. The package knows nothing of HTTP.
 */
package dev.kvorum.kvnode.admission;
