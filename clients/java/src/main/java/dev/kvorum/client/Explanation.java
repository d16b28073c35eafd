package dev.kvorum.client;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * Where the time of one request went: see {@link Option#explain}.
 *
 * @param endpoint that the request was sent to
 * @param status of the answer; empty if none came
 * @param duration as the client has measured it
 * @param serverTiming the answer's {@code Server-Timing} header; empty if it has none
 */
public record Explanation(
    String endpoint, OptionalInt status, Duration duration, String serverTiming) {}
