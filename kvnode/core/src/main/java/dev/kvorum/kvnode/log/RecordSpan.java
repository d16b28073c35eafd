package dev.kvorum.kvnode.log;

/**
 * A record and the range of its entries that are still valid.
 *
 * @param first index of the first requested entry
 * @param last index of the last valid entry; later ones in the record have been replaced
 */
record RecordSpan(RecordLocation place, long first, long last) {}
