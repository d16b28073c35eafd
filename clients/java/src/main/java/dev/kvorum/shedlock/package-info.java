/**
 * A lock provider for ShedLock. Only this package refers to ShedLock, which the application must
 * bring itself. It uses only the public API of {@code dev.kvorum.client}, and starts no thread.
 */
package dev.kvorum.shedlock;
