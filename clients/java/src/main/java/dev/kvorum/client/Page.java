package dev.kvorum.client;

import java.util.List;
import java.util.Optional;

/**
 * A part of a range.
 *
 * @param <T> a row
 * @param rows may be fewer than the limit, or none, although more follow
 * @param cursor for {@link Range#resume}; empty at the end of the range
 */
public record Page<T>(List<T> rows, Optional<String> cursor) {}
