package dev.kvorum.operator.standby;

/**
 * The reason and the message of a condition.
 *
 * @param reason a word
 */
record Cause(String reason, String message) {}
