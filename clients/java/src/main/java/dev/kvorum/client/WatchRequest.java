package dev.kvorum.client;

/**
 * What a watch asks for.
 *
 * @param isOfAllChanges whether it gets each change of a key, and not only the latest
 */
record WatchRequest(byte[] prefix, From from, boolean isOfAllChanges) {}
